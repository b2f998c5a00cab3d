package accounts

import (
	"encoding/json"
	"maps"
	"reflect"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/internal/userinput"
)

// documentWarningsMax bounds the warnings about one policy document.
const documentWarningsMax = 10

// AcceptDocument returns a new identity policy as it is to be stored. It refuses one that is doubtful, or that some node
// could not load. It also refuses a Deny with an unknown key, unless the document says the same as stored, the one that it
// replaces. It warns of restrictions that cannot match.
func AcceptDocument(call *Call, written, stored string) (string, error) {
	document := policy.NormalizeDates([]byte(written))
	return string(document), checkDocument(call, document, stored)
}

func checkDocument(call *Call, document []byte, stored string) error {
	if err := userinput.CheckJSON(document); err != nil {
		return ais.NounErrorf(ais.Invalid, ais.NounPolicy, "policy document: %w", err)
	}
	p, err := policy.Parse(document)
	if hint := policy.Hint(err); hint != "" {
		return ais.NounErrorf(ais.Invalid, ais.NounPolicy, "%w (%s)", err, hint)
	}
	if err != nil {
		return err
	}
	if err := p.CheckDenials(); err != nil && !sameJSON(document, []byte(stored)) {
		return err
	}
	warnings := p.Warnings()
	call.warn(warnings[:min(len(warnings), documentWarningsMax)]...)
	return p.Check()
}

func sameJSON(a, b []byte) bool {
	var first, second any
	return json.Unmarshal(a, &first) == nil && json.Unmarshal(b, &second) == nil && reflect.DeepEqual(first, second)
}

// acceptInlineChange replaces each document by the result of AcceptDocument.
func acceptInlineChange(call *Call, change map[string]json.RawMessage, stored map[string]string) error {
	for name, document := range change {
		if string(document) == "null" {
			continue
		}
		accepted, err := AcceptDocument(call, string(document), stored[name])
		if err != nil {
			return ais.NounErrorf(ais.Invalid, ais.NounPolicy, "policy %q: %w", name, err)
		}
		change[name] = json.RawMessage(accepted)
	}
	return nil
}

func changedInline(old map[string]string, change map[string]json.RawMessage) map[string]string {
	documents := map[string]string{}
	maps.Copy(documents, old)
	for name, document := range change {
		if string(document) == "null" {
			delete(documents, name)
		} else {
			documents[name] = string(document)
		}
	}
	return documents
}
