package cli

import (
	"encoding/json"
	"io"
	"os"

	"github.com/ais/ais/internal/textfile"
	"github.com/ais/ais/internal/userinput"
)

// readPolicyFile reads a policy document from a file, or from standard input if the name is "-".
// It also takes the output of 'mc admin policy info', which wraps the document.
func readPolicyFile(s Surroundings, name string) (document []byte, err error) {
	if name == "-" {
		name = "standard input"
		document, err = io.ReadAll(s.Stdin)
	} else {
		document, err = os.ReadFile(name)
	}
	if err != nil {
		return nil, err
	}
	document = textfile.Decode(document)
	if err := userinput.CheckJSON(document); err != nil {
		return nil, usagef("%s: %w", name, err)
	}
	var exported struct {
		PolicyName string
		Policy     json.RawMessage
	}
	if json.Unmarshal(document, &exported) == nil && exported.PolicyName != "" && exported.Policy != nil {
		return exported.Policy, nil
	}
	return document, nil
}
