package syntax

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strconv"
	"strings"
)

// XMLError names the element that is wrong.
type XMLError struct {
	Element string
	Unknown bool // the schema has no such element at that position
	message string
}

func (e *XMLError) Error() string { return e.message }

func wrong(element, format string, args ...any) *XMLError {
	return &XMLError{Element: element, message: fmt.Sprintf("element <%.64s> ", element) + fmt.Sprintf(format, args...)}
}

// schema describes an element.
type schema struct {
	kind     reflect.Kind
	children map[string]*schema
	repeats  bool
	open     bool // takes children with any name
	optional bool // a boolean that may be empty, which means false
}

func schemaOf(t reflect.Type) *schema {
	s := &schema{children: map[string]*schema{}}
	for ; t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice; t = t.Elem() {
		s.repeats = s.repeats || t.Kind() == reflect.Slice
	}
	if s.kind = t.Kind(); s.kind != reflect.Struct {
		return s
	}
	for _, f := range reflect.VisibleFields(t) {
		path, option, _ := strings.Cut(f.Tag.Get("xml"), ",")
		s.open = s.open || option == "any"
		if path == "" || option == "attr" || f.Name == "XMLName" {
			continue
		}
		child := schemaOf(f.Type)
		child.optional = option == "omitempty"
		if outer, inner, nested := strings.Cut(path, ">"); nested {
			path, child = outer, &schema{kind: reflect.Struct, children: map[string]*schema{inner: child}}
		}
		s.children[path] = child
	}
	return s
}

// CheckXML reads a document and returns an error unless decoding it into v would use all of it.
func CheckXML(d *xml.Decoder, v any) error {
	for done := false; ; {
		token, err := d.Token()
		if err == io.EOF && done {
			return nil
		}
		if err == io.EOF {
			return errors.New("the document is empty")
		}
		if err != nil {
			return err
		}
		switch t := token.(type) {
		case xml.StartElement:
			if done {
				return wrong(t.Name.Local, "follows the end of the document")
			}
			if err := schemaOf(reflect.TypeOf(v)).check(d, t); err != nil {
				return err
			}
			done = true
		case xml.CharData:
			if len(bytes.Trim(t, " \t\r\n\ufeff")) > 0 {
				return errors.New("there is text outside the root element")
			}
		}
	}
}

func (s *schema) check(d *xml.Decoder, start xml.StartElement) error {
	name := start.Name.Local
	for _, a := range start.Attr {
		if a.Name.Space == "" && a.Name.Local != "xmlns" {
			return wrong(name, "has the unknown attribute %.64q", a.Name.Local)
		}
	}
	var text []byte
	seen := map[*schema]bool{}
	for {
		token, err := d.Token()
		if err != nil {
			return err
		}
		switch t := token.(type) {
		case xml.CharData:
			text = append(text, t...)
		case xml.EndElement:
			return s.checkText(name, string(bytes.TrimSpace(text)))
		case xml.StartElement:
			switch child := s.children[t.Name.Local]; {
			case child == nil && s.open:
				err = d.Skip()
			case child == nil:
				unknown := wrong(t.Name.Local, "is not allowed in <%.64s>", name)
				unknown.Unknown = true
				return unknown
			case seen[child] && !child.repeats:
				return wrong(t.Name.Local, "appears twice in <%.64s>", name)
			default:
				seen[child] = true
				err = child.check(d, t)
			}
			if err != nil {
				return err
			}
		}
	}
}

func (s *schema) checkText(name, text string) error {
	switch s.kind {
	case reflect.Struct:
		if text != "" {
			return wrong(name, "takes elements, not the text %.64q", text)
		}
	case reflect.Bool:
		if _, err := strconv.ParseBool(text); err != nil && (text != "" || !s.optional) {
			return wrong(name, "must be true or false, not %.64q", text)
		}
	case reflect.Int, reflect.Int32, reflect.Int64:
		bits := 64
		if s.kind == reflect.Int32 {
			bits = 32
		}
		if _, err := strconv.ParseInt(text, 10, bits); err != nil {
			return wrong(name, "must be a %d-bit integer, not %.64q", bits, text)
		}
	}
	return nil
}
