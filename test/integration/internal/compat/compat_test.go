package compat

import (
	"errors"
	"strings"
	"testing"
)

// change is an edit of a document and a part of the error that it must cause, or "" if it is compatible.
type change struct{ name, from, to, want string }

func checkChanges(t *testing.T, released string, changes []change, compare func(released, current []byte) error) {
	t.Helper()
	for _, c := range changes {
		t.Run(c.name, func(t *testing.T) {
			if !strings.Contains(released, c.from) {
				t.Fatalf("the document does not contain %q", c.from)
			}
			err := compare([]byte(released), []byte(strings.ReplaceAll(released, c.from, c.to)))
			if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("got error %v, want %q", err, c.want)
			}
		})
	}
}

func TestEmptyInventory(t *testing.T) {
	if Check(Inventory{}, Inventory{"a": true}) == nil {
		t.Error("an empty released inventory passed")
	}
}

const sampleAPI = `
openapi: 3.0.3
paths:
  /a:
    parameters: [{name: limit, in: query, schema: {type: integer}}]
    post:
      operationId: create
      requestBody:
        content: {application/json: {schema: {required: [name], properties: {name: {}, zone: {}}}}}
      responses:
        "200":
          headers: {ETag: {schema: {type: string}}}
          content: {application/json: {schema: {oneOf: [{$ref: "#/components/schemas/Tree"}]}}}
components:
  schemas:
    Tree:
      required: [state]
      properties:
        state: {enum: [up, down]}
        parent: {$ref: "#/components/schemas/Tree"}
        disks: {items: {additionalProperties: {properties: {size: {}}}}}
`

func TestAPI(t *testing.T) {
	checkChanges(t, sampleAPI, []change{
		{"renamed schema", "Tree", "Node", ""},
		{"new optional object", "zone: {}", "zone: {}, rack: {required: [id]}", ""},
		{"new operation", "    post:", "    put: {requestBody: {required: true}}\n    post:", ""},
		{"input made optional", "required: [name], ", "", ""},
		{"operation", "post:", "put:", "POST /a\n"},
		{"operation id", "create", "make", "id create"},
		{"parameter", "limit", "max", "query limit"},
		{"type", "integer", "string", "limit type integer"},
		{"status", "200", "201", "response 200"},
		{"header", "ETag", "Tag", "header etag"},
		{"request field", ", zone: {}", "", "$.zone"},
		{"nested field", "size", "bytes", "$.disks[].*.size"},
		{"enum value", ", down", "", "state value down"},
		{"output made optional", "[state]", "[]", "state is always present"},
		{"field made required", "[name]", "[name, zone]", "$.zone"},
		{"parameter made required", "in: query", "in: query, required: true", "query limit"},
		{"body made required", "requestBody:", "requestBody:\n        required: true", "POST /a request"},
		{"malformed", "paths:", "paths: [", "parse OpenAPI"},
	}, func(released, current []byte) error {
		a, errA := ParseAPI(released)
		b, errB := ParseAPI(current)
		if err := errors.Join(errA, errB); err != nil {
			return err
		}
		return errors.Join(Check(a.Facts, b.Facts), CheckInputs(a, b))
	})
}

func compareDocuments(released, current []byte) error {
	a, errA := Document(released)
	b, errB := Document(current)
	return errors.Join(errA, errB, Check(a, b))
}

func TestJSONDocument(t *testing.T) {
	checkChanges(t, `{"keys": ["a"], "size": 7}`, []change{
		{"new field", "{", `{"zone": 1, `, ""},
		{"value", `"a"`, `"b"`, `$.keys[0] = "a"`},
		{"type", "7", `"7"`, "$.size = 7"},
		{"extra entry", `"a"`, `"a", "b"`, "$.keys has length 1"},
		{"malformed", "}", "", "parse JSON"},
	}, compareDocuments)
}

func TestDocumentOfAnOlderRelease(t *testing.T) {
	checkChanges(t, `{"owner": "ann", "keys": ["a"], "zone": 1}`, []change{
		{"unknown field", `, "zone": 1`, "", ""},
		{"field with the text", `"owner": "ann", `, "", `$.owner = "ann"`},
		{"value", "1", "2", "$.zone = 1"},
		{"lost entry", `"a"]`, "]", "$.keys has length 1"},
	}, func(newer, older []byte) error {
		a, errA := Document(newer)
		b, errB := Document(older)
		return errors.Join(errA, errB, Check(a.WithFieldsOf(b, "ann"), b))
	})
}

func TestXMLDocument(t *testing.T) {
	checkChanges(t, "<List><Key>a</Key></List>", []change{
		{"new field", "<List>", "<List><Zone/>", ""},
		{"value", ">a<", ">b<", `List.Key[0] = "a"`},
		{"extra entry", "</List>", "<Key>b</Key></List>", "List.Key has length 1"},
		{"malformed", "</List>", "", "parse XML"},
	}, compareDocuments)
}
