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
		translated, _, err := Accept([]byte(document), Options{})
		if err != nil {
			t.Fatalf("%s: %v", document, err)
		}
		if imported, _, _ := Translate([]byte(document), Options{}); imported != nil && string(imported) != string(translated) {
			t.Errorf("an import stores %s, and mc admin %s", imported, translated)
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
		if _, _, err := Accept([]byte(begin+`{"Effect":"Deny","Action":"`+action+`",`+everywhere+end), Options{}); err == nil {
			t.Errorf("%q is accepted", action)
		}
	}
}

func TestAcceptRefusesMisspelledConditions(t *testing.T) {
	for _, condition := range []string{`{"StringEqual":{"s3:prefix":"a"}}`, `{"NumericEquals":{"s3:max-keys":"many"}}`} {
		if _, _, err := Accept([]byte(begin+`{"Effect":"Allow","Action":"s3:*","Condition":`+condition+`,`+everywhere+end), Options{}); err == nil {
			t.Errorf("%s is accepted", condition)
		}
	}
}

func TestOnlyABlankPolicyIsNoLimit(t *testing.T) {
	for text, want := range map[string]bool{
		"": true, "null": true, "{}": true, `{"Version":"","Statement":null}`: true,
		`{"Version":"2012-10-17","Statement":[]}`: false, `{"Version":"2012-10-17"}`: false, `{"Statement":[]}`: false, `{"Statements":null}`: false,
	} {
		if got := IsBlank([]byte(text)); got != want {
			t.Errorf("%s: got %t", text, got)
		}
	}
}

func TestNamesSurviveEscaping(t *testing.T) {
	for name, want := range map[string]string{"Web Team": "Web=20Team", "Büro": "B=C3=BCro", "a=41": "a=41", "a=FF": "a=FF", "plain-1": "plain-1"} {
		if got := EscapeName(name); got != want || UnescapeName(got) != name {
			t.Errorf("%q: got %q, which is shown as %q; want %q", name, got, UnescapeName(got), want)
		}
	}
}
