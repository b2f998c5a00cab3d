package s3

import (
	"strings"
	"testing"
)

func TestAWriteOncePolicyStopsOverwritesAndAllowsParts(t *testing.T) {
	const (
		onObjects     = `"Principal":"*","Action":"s3:PutObject","Resource":"arn:aws:s3:::bucket/*"`
		unconditional = `"Null":{"s3:if-none-match":"true"}`
	)
	for name, statements := range map[string]string{
		"a Deny": `{"Effect":"Allow",` + onObjects + `},
			{"Effect":"Deny",` + onObjects + `,"Condition":{` + unconditional + `,"Bool":{"s3:ObjectCreationOperation":"true"}}}`,
		"two Allows": `{"Effect":"Allow",` + onObjects + `,"Condition":{"Null":{"s3:if-none-match":"false"}}},
			{"Effect":"Allow",` + onObjects + `,"Condition":{"Bool":{"s3:ObjectCreationOperation":"false"}}}`,
	} {
		t.Run(name, func(t *testing.T) {
			w := newTown(t)
			w.tell("alice PUT /bucket = 200")
			reads := `{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::bucket/*"}`
			if got := w.as("alice", "PUT", "/bucket?policy", `{"Statement":[`+reads+","+statements+`]}`); got.status >= 300 {
				t.Fatalf("the policy: got %d %s", got.status, got.body)
			}
			w.tell(`
				bob PUT /bucket/backup If-None-Match:* <<good = 200
				bob PUT /bucket/backup <<bad = 403 AccessDenied
				bob PUT /bucket/backup If-None-Match:* <<bad = 412 PreconditionFailed
				bob PUT /bucket/backup If-None-Match:"0123456789abcdef0123456789abcdef" <<bad = 403 AccessDenied
				bob PUT /bucket/copy X-Amz-Copy-Source:bucket/backup = 403 AccessDenied
				bob PUT /bucket/copy X-Amz-Copy-Source:bucket/backup If-None-Match:* = 200
			`)
			upload := w.uploadAs("bob")
			w.tell("bob PUT " + upload + "&partNumber=1 X-Amz-Copy-Source:bucket/backup = 200")
			tag := w.as("bob", "PUT", upload+"&partNumber=1", "large").header.Get("ETag")
			w.tell(strings.NewReplacer("UPLOAD", upload,
				"PARTS", "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"+tag+"</ETag></Part></CompleteMultipartUpload>").Replace(`
				bob POST UPLOAD <<PARTS = 403 AccessDenied
				bob POST UPLOAD If-None-Match:* <<PARTS = 200
			`))
		})
	}
}
