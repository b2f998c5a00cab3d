package miniopolicy

import (
	"encoding/json"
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

// Accept is Translate for a server that takes MinIO's place. It also translates admin: actions, refuses unknown S3 actions
// as MinIO does, and always returns a document.
func Accept(document []byte) (translated json.RawMessage, losses []string, err error) {
	translated, losses, err = translate(document, translation{serving: true})
	if err == nil && translated == nil {
		translated = json.RawMessage(nothing)
	}
	return translated, losses, err
}

// onlyInMinIO are the S3 actions of MinIO that no bucket policy of ais may name.
const onlyInMinIO = "s3:HeadBucket s3:ListAllMyBuckets s3:ListenNotification s3:PutObjectFanOut s3:ResetBucketReplicationState s3:DeleteBucketCors"

// checkActions refuses a misspelled action, which in a Deny would restrict nothing.
func (s *statement) checkActions() error {
	for _, action := range slices.Concat(s.Action, s.NotAction) {
		service, _, _ := strings.Cut(strings.ToLower(action), ":")
		if slices.Contains([]string{"*", "admin", "kms", "sts", "s3tables"}, service) || slices.ContainsFunc(strings.Fields(onlyInMinIO), matcher(action, true)) {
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
