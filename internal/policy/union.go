package policy

import "encoding/json"

// Union returns one identity policy with the statements of several. Each must pass Check.
func Union(documents ...string) (string, error) {
	var all []json.RawMessage
	for _, document := range documents {
		p, err := Parse([]byte(document))
		if err == nil {
			err = p.Check()
		}
		if err != nil {
			return "", err
		}
		for key, value := range members([]byte(document)) {
			if key == "Statement" {
				list, _ := statementList(value)
				all = append(all, list...)
			}
		}
	}
	union, err := json.Marshal(map[string]any{"Statement": all})
	return string(union), err
}
