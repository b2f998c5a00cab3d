package miniopolicy

import (
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais/internal/policy"
)

func TestAcceptGrantsNoMoreAdministrationThanMinIO(t *testing.T) {
	const allData = `{"Effect":"Allow","Action":"s3:*",` + everywhere
	for document, want := range map[string]string{
		BuiltIn["consoleAdmin"]: "ViewCluster ViewLogs ViewUsers ManageNodes unrestricted",
		BuiltIn["diagnostics"]:  "ViewCluster ViewLogs",
		BuiltIn["readwrite"]:    "",

		begin + `{"Effect":"Allow","Action":"admin:*"}` + end:                                                                        "ViewCluster ViewLogs ViewUsers ManageNodes",
		begin + `{"Effect":"Allow","Action":["admin:Get*","admin:List*","admin:CreateUser"]},` + allData + end:                       "ViewUsers",
		begin + `{"Effect":"Allow","Action":"admin:*"},{"Effect":"Deny","Action":"admin:Heal"},` + allData + end:                     "",
		begin + `{"Effect":"Allow","Action":"admin:*","Condition":{"Bool":{"aws:SecureTransport":true}}},` + allData + end:           "",
		begin + `{"Effect":"Allow","NotAction":"admin:Heal",` + everywhere + end:                                                     "",
		begin + `{"Effect":"Allow","Action":["kms:*","admin:ServerInfo","s3:HeadBucket","s3:ForceDeleteBucket"],` + everywhere + end: "",
	} {
		translated, _, err := Accept([]byte(document))
		if err != nil {
			t.Fatalf("%s: %v", document, err)
		}
		p, err := policy.Parse(translated)
		if err != nil {
			t.Fatalf("%s: %v", translated, err)
		}
		got := slices.DeleteFunc(strings.Fields("ViewCluster ViewLogs ViewUsers ManageNodes"), func(action string) bool {
			return p.Evaluate(&policy.Request{Action: policy.AdminPrefix + action, Resource: policy.ResourcePrefix + "*"}) != policy.Allow
		})
		if policy.Unrestricted(p) {
			got = append(got, "unrestricted")
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", document, got, want)
		}
	}
}

func TestAcceptRefusesUnknownActions(t *testing.T) {
	for _, action := range []string{"s3:GetObjekt", "GetObject", "ais-admin:*", "ais:*", ""} {
		if _, _, err := Accept([]byte(begin + `{"Effect":"Deny","Action":"` + action + `",` + everywhere + end)); err == nil {
			t.Errorf("%q is accepted", action)
		}
	}
}
