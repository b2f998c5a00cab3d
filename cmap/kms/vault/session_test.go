package vault

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
)

func TestTheEndOfATokenIsKnownDaysAhead(t *testing.T) {
	const hour, day = 3600, 24 * 3600
	lookup := func(path string, ttl, creationTTL int, more string) exchange {
		return exchange{lookupPath + " T1 map[]", 200, fmt.Sprintf(`{"data":{"path":"auth/%s","ttl":%d,"creation_ttl":%d%s}}`, path, ttl, creationTTL, more)}
	}
	renew := func(asked, granted int64, warning string) exchange {
		return exchange{fmt.Sprintf("auth/token/renew-self T1 map[increment:%d]", asked), 200, fmt.Sprintf(`{"auth":{"lease_duration":%d},"warnings":[%q]}`, granted, warning)}
	}
	const create, renewable, capped = "token/create", `,"renewable":true`, "TTL value is capped accordingly"
	limited := fmt.Sprintf(`,"renewable":true,"period":3600,"explicit_max_ttl":%d,"creation_time":%d`, 2*day, time.Now().Unix())
	for name, test := range map[string]struct {
		script []exchange
		days   int // 0 for no warning
	}{
		"endless":            {[]exchange{lookup(create, 0, 0, "")}, 0},
		"not renewable":      {[]exchange{lookup(create, 3*day, 32*day, "")}, 3},
		"weeks left":         {[]exchange{lookup(create, 20*day, 32*day, renewable), renew(32*day, 20*day, capped)}, 0},
		"days left":          {[]exchange{lookup(create, 5*day, 32*day, renewable), renew(probeSeconds, 5*day, capped), renew(32*day, 5*day, capped)}, 5},
		"short, days left":   {[]exchange{lookup(create, hour, hour, renewable), renew(probeSeconds, 4*day, capped), renew(hour, hour, "")}, 4},
		"short, weeks left":  {[]exchange{lookup(create, hour, hour, renewable), renew(probeSeconds, probeSeconds, ""), renew(hour, hour, "")}, 0},
		"periodic":           {[]exchange{lookup(create, hour, hour, renewable+`,"period":3600`)}, 0},
		"periodic by a role": {[]exchange{lookup(create+"/ais", hour, hour, renewable), renew(probeSeconds, hour, ""), renew(hour, hour, "")}, 0},
		"periodic, limited":  {[]exchange{lookup(create, hour, hour, limited)}, 2},
		"of an agent":        {[]exchange{lookup("approle/login", hour/2, hour, renewable), renew(hour, hour/2, capped)}, 0},
		"of a dead agent":    {[]exchange{lookup("approle/login", 3*day, 32*day, renewable), renew(32*day, 3*day, capped)}, 3},
	} {
		t.Run(name, func(t *testing.T) {
			path := file(t, "T1")
			v := scripted(t, Config{TokenFile: path}, append(test.script, exchange{lookupPath + " T2 map[]", 200, `{}`})...)
			_, err := v.Renew(t.Context())
			succeed(t, err)
			got := v.Expiry()
			if got.IsZero() != (test.days == 0) || !got.IsZero() && time.Until(got).Round(24*time.Hour) != seconds(int64(test.days*day)) {
				t.Errorf("got %v, want %d days", got, test.days)
			}
			succeed(t, os.WriteFile(path, []byte("T2"), 0o600))
			if _, err := v.Renew(t.Context()); err != nil || !v.Expiry().IsZero() {
				t.Errorf("with another token: got %v, %v", v.Expiry(), err)
			}
		})
	}
}

func TestARefusedSecretIDCannotLockTheRole(t *testing.T) {
	path := file(t, "stale")
	stale := exchange{"auth/approle/login  map[role_id:r secret_id:stale]", 400, `{"errors":["invalid role or secret ID"]}`}
	v := scripted(t, Config{RoleID: "r", SecretIDFile: path}, stale, stale,
		exchange{"auth/approle/login  map[role_id:r secret_id:new]", 200, `{"auth":{"client_token":"T1"}}`},
		exchange{lookupPath + " T1 map[]", 200, `{}`})
	for _, pause := range []time.Duration{firstLoginPause, laterLoginPause} {
		v.refused.until = time.Time{}
		for range 5 {
			if _, err := v.Renew(t.Context()); err == nil || !strings.Contains(err.Error(), "invalid role") || !strings.Contains(err.Error(), pause.String()) {
				t.Errorf("got %v", err)
			}
		}
	}
	succeed(t, os.WriteFile(path, []byte("new"), 0o600))
	_, err := v.Renew(t.Context())
	succeed(t, err)
}

func TestARoleWithoutTheDefaultPolicyIsNamed(t *testing.T) {
	v := scripted(t, Config{RoleID: "r", SecretIDFile: file(t, "s")},
		exchange{"auth/approle/login  map[role_id:r secret_id:s]", 200, `{"auth":{"client_token":"T1","policies":["ais"]}}`},
		exchange{lookupPath + " T1 map[]", 403, denied})
	for range 3 {
		if _, err := v.Renew(t.Context()); err == nil || !strings.Contains(err.Error(), "policy named default") {
			t.Errorf("got %v", err)
		}
	}
}

func TestAStaleStandbyIsAskedAgainAndARateLimitIsNot(t *testing.T) {
	const call = "transit/rewrap/k T1 map[ciphertext:vault:v1:old]"
	v := scripted(t, Config{TokenFile: file(t, "T1")},
		exchange{call, 412, `{"errors":["required index state not present"]}`},
		exchange{call, 429, `{"errors":["rate limit quota exceeded"]}`})
	if _, _, err := v.Rewrap(t.Context(), "k", "vault:v1:old"); !ais.IsKind(err, ais.Exhausted) || !strings.Contains(err.Error(), "rate limit") {
		t.Errorf("got %v", err)
	}
}
