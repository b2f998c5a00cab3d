package compat

import (
	"fmt"
	"slices"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"
)

// API is what clients of an OpenAPI document rely on.
type API struct {
	// Facts has operations, parameters, statuses, headers and fields, with types and enum values.
	// References are resolved, so renaming a schema changes nothing.
	Facts Inventory
	// inputs maps each required input to the operation or object that contains it.
	inputs map[string]string
}

// ParseAPI reads an OpenAPI 3 document.
func ParseAPI(document []byte) (*API, error) {
	doc, err := openapi3.NewLoader().LoadFromData(document)
	if err != nil {
		return nil, fmt.Errorf("parse OpenAPI document: %w", err)
	}
	a := &API{Facts: Inventory{}, inputs: map[string]string{}}
	for path, item := range doc.Paths.Map() {
		for method, op := range item.Operations() {
			a.addOperation(method+" "+path, op, item.Parameters)
		}
	}
	return a, nil
}

// CheckInputs returns an error if current requires an input that a client of the release may omit.
func CheckInputs(released, current *API) error {
	var added []string
	for input, parent := range current.inputs {
		if released.Facts[parent] && released.inputs[input] == "" {
			added = append(added, input)
		}
	}
	return report("required now but not in the release", added)
}

func (a *API) addOperation(at string, op *openapi3.Operation, inherited openapi3.Parameters) {
	a.Facts[at] = true
	if op.OperationID != "" {
		a.Facts.Addf("%s id %s", at, op.OperationID)
	}
	for _, p := range slices.Concat(inherited, op.Parameters) {
		name := at + " " + p.Value.In + " " + p.Value.Name
		a.addSchema(name, p.Value.Schema, true, nil)
		if p.Value.Required {
			a.inputs[name] = at
		}
	}
	if body := op.RequestBody; body != nil {
		for media, content := range body.Value.Content {
			a.addSchema(at+" request "+media+" $", content.Schema, true, nil)
		}
		if body.Value.Required {
			a.inputs[at+" request"] = at
		}
	}
	for status, response := range op.Responses.Map() {
		name := at + " response " + status
		a.Facts[name] = true
		for key, header := range response.Value.Headers {
			a.addSchema(name+" header "+strings.ToLower(key), header.Value.Schema, false, nil)
		}
		for media, content := range response.Value.Content {
			a.addSchema(name+" "+media+" $", content.Schema, false, nil)
		}
	}
}

// addSchema adds a value and all fields below it. The enclosing schemas end the walk of a recursive type.
func (a *API) addSchema(at string, ref *openapi3.SchemaRef, input bool, enclosing []*openapi3.Schema) {
	a.Facts[at] = true
	if ref == nil || slices.Contains(enclosing, ref.Value) {
		return
	}
	s := ref.Value
	enclosing = append(enclosing, s)
	for _, kind := range s.Type.Slice() {
		a.Facts.Addf("%s type %s", at, kind)
	}
	for _, value := range s.Enum {
		a.Facts.Addf("%s value %v", at, value)
	}
	for _, name := range s.Required {
		if input {
			a.inputs[at+"."+name] = at
		} else {
			a.Facts.Addf("%s.%s is always present", at, name)
		}
	}
	for name, field := range s.Properties {
		a.addSchema(at+"."+name, field, input, enclosing)
	}
	if s.Items != nil {
		a.addSchema(at+"[]", s.Items, input, enclosing)
	}
	if values := s.AdditionalProperties.Schema; values != nil {
		a.addSchema(at+".*", values, input, enclosing)
	}
	for _, part := range slices.Concat(s.AllOf, s.AnyOf, s.OneOf) {
		a.addSchema(at, part, input, enclosing)
	}
}
