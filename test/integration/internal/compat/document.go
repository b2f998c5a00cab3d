package compat

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"strings"
)

// Document lists the values of an XML or JSON response by path, and the length of each list.
// A later build may add fields to the response, but may not add entries to a list.
func Document(body []byte) (Inventory, error) {
	in := Inventory{}
	if bytes.HasPrefix(body, []byte("<")) {
		var root element
		if err := xml.Unmarshal(body, &root); err != nil {
			return nil, fmt.Errorf("parse XML: %w", err)
		}
		in.addXML(root.XMLName.Local, root)
		return in, nil
	}
	var root any
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	if err := decoder.Decode(&root); err != nil {
		return nil, fmt.Errorf("parse JSON: %w", err)
	}
	in.addJSON("$", root)
	return in, nil
}

// WithFieldsOf returns the facts about the fields that another response has too, and those that contain a text.
// An older release must show these of what a newer one has stored. It need not know the other fields.
func (in Inventory) WithFieldsOf(other Inventory, text string) Inventory {
	known := map[string]bool{}
	for fact := range other {
		known[field(fact)] = true
	}
	shared := Inventory{}
	for fact := range in {
		if known[field(fact)] || strings.Contains(fact, text) {
			shared[fact] = true
		}
	}
	return shared
}

func field(fact string) string {
	name, _, _ := strings.Cut(fact, " ")
	return name
}

type element struct {
	XMLName  xml.Name
	Text     string    `xml:",chardata"`
	Children []element `xml:",any"`
}

func (in Inventory) addXML(at string, e element) {
	if len(e.Children) == 0 {
		in.Addf("%s = %q", at, e.Text)
	}
	counts := map[string]int{}
	for _, child := range e.Children {
		path := at + "." + child.XMLName.Local
		in.addXML(fmt.Sprintf("%s[%d]", path, counts[path]), child)
		counts[path]++
	}
	for path, count := range counts {
		in.Addf("%s has length %d", path, count)
	}
}

func (in Inventory) addJSON(at string, value any) {
	switch v := value.(type) {
	case map[string]any:
		for name, field := range v {
			in.addJSON(at+"."+name, field)
		}
	case []any:
		in.Addf("%s has length %d", at, len(v))
		for i, item := range v {
			in.addJSON(fmt.Sprintf("%s[%d]", at, i), item)
		}
	case string:
		in.Addf("%s = %q", at, v)
	default:
		in.Addf("%s = %v", at, v)
	}
}
