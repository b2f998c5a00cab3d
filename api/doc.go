// Package api holds the contract of the REST API, openapi.yaml.
//
// Package api/client is its Go client and defines the wire types. Package proxy/restapi is its server.
package api
