package restapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/ais/ais/cmap/control"
)

func TestOnlyAStoredDenyMayHaveAnUnknownKey(t *testing.T) {
	const stored = `{"Statement":{"Effect":"Deny","Action":"s3:PutObject","Resource":"*","Condition":{"Bool":{"s3:OfTheFuture":"true"}}}}`
	s := start(t)
	for _, c := range []control.Command{
		control.PolicyPut{Policy: control.PolicyDocument{Name: "old", Document: stored}},
		control.UserPut{User: control.User{Name: "ann", ID: "a1", Inline: map[string]string{"old": stored}}},
		control.GroupPut{Group: control.Group{Name: "staff", Inline: map[string]string{"old": stored}}},
	} {
		if _, _, err := s.state.Propose(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	const refusal = "unknown condition key"
	changed := strings.Replace(stored, "PutObject", "GetObject", 1)
	s.wantReply(t, "PUT", "/v1/policies/new", stored, http.StatusBadRequest, refusal)
	s.wantReply(t, "PUT", "/v1/policies/old", changed, http.StatusBadRequest, refusal)
	s.wantReply(t, "PUT", "/v1/policies/old", strings.ReplaceAll(stored, ",", ", "), http.StatusOK, "never applies")
	s.wantReply(t, "PUT", "/v1/policies/allows", strings.Replace(stored, "Deny", "Allow", 1), http.StatusOK, "is unknown")
	for target, method := range map[string]string{"/v1/users/ann": "PATCH", "/v1/groups/staff": "PUT"} {
		s.wantReply(t, method, target, `{"policies":[],"inline":{"old":`+changed+`}}`, http.StatusBadRequest, refusal)
		s.wantReply(t, method, target, `{"policies":[],"inline":{"old":`+stored+`}}`, http.StatusOK, "")
	}
	s.wantReply(t, "GET", "/v1/cluster", "", http.StatusOK, "policy old has 1 part without effect")
}
