package driveimport

import (
	"testing"

	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/internal/policy/miniopolicy"
)

func TestAccountsOfADisabledRootAreLeftOut(t *testing.T) {
	files := map[string][]byte{"svcaccts.json": []byte(`{"app":{"parent":"admin","secretKey":"app-secret","status":"on","claims":{"sa-policy":"inherited-policy"}}}`)}
	for _, name := range []string{"policies", "users", "groups", "user_mappings", "group_mappings"} {
		files[name+".json"] = []byte("{}")
	}
	for off, want := range map[bool]int{false: 1, true: 0} {
		m := &Import{Drive: &miniodrive.Drive{}, Survey: &miniodrive.Survey{Users: files, Config: miniodrive.Config{RootOff: off}}, Root: "admin"}
		all, err := m.inventory()
		if err != nil {
			t.Fatal(err)
		}
		if users := all.IAM.PlanWithRoot("old-root", miniopolicy.Options{}).Users; len(users) != want {
			t.Errorf("root is off: %t; got %d users, want %d", off, len(users), want)
		}
	}
}
