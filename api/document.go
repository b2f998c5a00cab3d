package api

import _ "embed"

//go:embed openapi.yaml
var document string

// Document returns the OpenAPI document.
func Document() string { return document }
