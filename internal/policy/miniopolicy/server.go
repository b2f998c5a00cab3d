package miniopolicy

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais/internal/policy"
)

// BuiltIn are the policies that every MinIO has, by name, in MinIO's language.
var BuiltIn = map[string]string{
	"readonly":  begin + `{"Effect":"Allow","Action":["s3:GetBucketLocation","s3:GetObject"],` + everywhere + end,
	"writeonly": begin + `{"Effect":"Allow","Action":["s3:PutObject"],` + everywhere + end,
	"readwrite": begin + `{"Effect":"Allow","Action":["s3:*"],` + everywhere + end,
	"diagnostics": begin + `{"Effect":"Allow","Action":["admin:BandwidthMonitor","admin:ConsoleLog","admin:OBDInfo","admin:Profiling",` +
		`"admin:Prometheus","admin:ServerInfo","admin:ServerTrace","admin:TopLocksInfo"],` + everywhere + end,
	"consoleAdmin": begin + `{"Effect":"Allow","Action":["admin:*"]},{"Effect":"Allow","Action":["kms:*"]},` +
		`{"Effect":"Allow","Action":["s3:*"],` + everywhere + end,
}

const (
	begin      = `{"Version":"2012-10-17","Statement":[`
	everywhere = `"Resource":["arn:aws:s3:::*"]}`
	end        = `]}`

	// nothing allows and denies no action. The policy language has no empty document.
	nothing = begin + `{"Effect":"Allow","NotAction":["*"],"Resource":["*"]}` + end
)

// Accept is Translate for a new policy. It refuses mistakes as MinIO does, and always returns a document.
func Accept(text []byte, o Options) (translated json.RawMessage, losses []string, err error) {
	source, err := read(text)
	if err != nil {
		return nil, nil, err
	}
	if len(source.Statement) == 0 {
		return nil, nil, errors.New("the policy has no statement")
	}
	for i, s := range source.Statement {
		if err := cmp.Or(s.checkActions(), s.checkConditions()); err != nil {
			return nil, nil, fmt.Errorf("statement %d: %w", i+1, err)
		}
	}
	translated, losses, err = Translate(text, o)
	if err == nil && translated == nil {
		translated = json.RawMessage(nothing)
	}
	return translated, losses, err
}

// IsBlank reports whether a text is how clients write "no policy" for a service account. An empty list of statements is
// not: a template writes that for an empty list of buckets.
func IsBlank(text []byte) bool {
	d, err := read(text)
	return len(text) == 0 || err == nil && d.Version+d.ID == "" && d.Statement == nil
}

// onlyInMinIO are the S3 actions of MinIO that no bucket policy of ais may name.
const onlyInMinIO = "s3:HeadBucket s3:ListAllMyBuckets s3:ListenNotification s3:PutObjectFanOut s3:ResetBucketReplicationState s3:DeleteBucketCors"

// checkActions refuses a misspelled action, which in a Deny would restrict nothing.
func (s *statement) checkActions() error {
	for _, action := range slices.Concat(s.Action, s.NotAction) {
		matches := func(known string) bool { return matchesAction(action, known, true) }
		if isAdminAction(action) || slices.Contains(otherServices, serviceOf(action)) || slices.ContainsFunc(strings.Fields(onlyInMinIO), matches) {
			continue
		}
		quoted, _ := json.Marshal(action) // a string
		probe := fmt.Sprintf(`{"Statement":[{"Effect":"Deny","Principal":"*","Action":%s,"Resource":["%[2]sb","%[2]sb/*"]}]}`, quoted, policy.ResourcePrefix)
		if _, err := policy.ParseBucket([]byte(probe), "b", nil); err != nil {
			return fmt.Errorf("unknown action %.100q", action)
		}
	}
	return nil
}

// checkConditions refuses a misspelled operator or value.
func (s *statement) checkConditions() error {
	probe := statement{Effect: "Deny", Action: texts{"*"}, Resource: texts{"*"}, Condition: s.Condition}
	text, _ := json.Marshal(map[string]any{"Statement": probe}) // it has only strings
	p, err := policy.Parse(text)
	if err != nil {
		return err
	}
	return p.Check()
}
