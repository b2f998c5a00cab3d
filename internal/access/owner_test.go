package access

import (
	"testing"

	"github.com/ais/ais"
)

func TestOwnershipLastsAsLongAsTheRightToCreate(t *testing.T) {
	const (
		allow = `{"Effect":"Allow","Action":"s3:CreateBucket","Resource":"arn:aws:s3:::*"`
		deny  = `},{"Effect":"Deny","Action":"s3:CreateBucket","Resource":"*"`
	)
	facts := map[string][]string{"aws:username": {"alice"}, "aws:currenttime": {"2030-01-01T00:00:00Z"}}
	for name, c := range map[string]struct {
		statements, assigned string
		keeps, want          bool
	}{
		"with the right":        {statements: allow, want: true},
		"without policies":      {},
		"before finalizing":     {keeps: true, want: true},
		"assigned":              {assigned: "a1", want: true},
		"assigned to another":   {assigned: "b2"},
		"denied":                {statements: allow + deny},
		"for other names":       {statements: `{"Effect":"Allow","Action":"s3:*","Resource":"arn:aws:s3:::team-*"`},
		"by a variable":         {statements: `{"Effect":"Allow","Action":"s3:CreateBucket","Resource":"arn:aws:s3:::${aws:username}-*"`, want: true},
		"expired":               {statements: allow + `,"Condition":{"DateLessThan":{"aws:CurrentTime":"2029-01-01"}}`},
		"allowed in one region": {statements: allow + `,"Condition":{"StringEquals":{"s3:LocationConstraint":"eu"}}`, want: true},
		"denied in the others":  {statements: allow + deny + `,"Condition":{"StringNotEquals":{"s3:LocationConstraint":"eu"}}`, want: true},
	} {
		alice := &User{ID: "a1", Name: "alice", KeepsBuckets: c.keeps}
		if c.statements != "" {
			alice.Policies = append(alice.Policies, parsed(t, `{"Statement":[`+c.statements+`}]}`))
		}
		shared := &ais.Object{Attributes: ais.Attributes{ACL: []byte("Fa1\nRb2")}}
		lockout := `{"Statement":{"Effect":"Deny","Principal":"*","Action":"s3:PutBucketPolicy","Resource":"arn:aws:s3:::alice-logs"}}`
		for _, properties := range []map[string]string{{}, {OwnershipProperty: controls, ACLProperty: "Fa1\nRb2"}, {PolicyProperty: lockout}} {
			properties[AssignedProperty] = c.assigned
			for _, action := range []string{"s3:GetObject", "s3:DeleteObject", "s3:AbortMultipartUpload", "s3:PutBucketAcl", "s3:PutBucketPolicy"} {
				err := NewJudge(UntilACL).Allow(&Request{User: alice, Action: action,
					Bucket: &ais.Bucket{ID: 7, Name: "alice-logs", Owner: "a1", Properties: properties},
					Value:  func(key string) []string { return facts[key] },
					Object: func() (*ais.Object, error) { return shared, nil }})
				if (err == nil) != c.want {
					t.Errorf("%s, %s under %v: got %v, want allowed: %t", name, action, properties, err, c.want)
				}
			}
		}
	}
}
