package restapi_test

import (
	"slices"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestASettingIsNotChangedOverAnotherChange(t *testing.T) {
	c := start(t).client(t, rootKey, rootSecret)
	read := mustWork[[]api.Setting](t)(c.Config(t.Context()))
	etag := func(name string) string {
		return read[slices.IndexFunc(read, func(s api.Setting) bool { return s.Name == name })].ETag
	}
	const garbage, policy = "vacuum.garbage", "bucket.policy"
	edit := func(ifMatch string, change api.SettingsChange) error {
		return errorOf(api.IfMatch(c, ifMatch).ChangeConfig(t.Context(), change))
	}
	both := api.SettingsChange{garbage: new("40%"), policy: new("copies=2")}
	if err := edit(etag(garbage), both); !api.IsConflict(err) {
		t.Errorf("with the ETag of one of two keys: got %v, want a conflict", err)
	}
	if err := edit(etag(garbage)+", "+etag(policy), both); err != nil {
		t.Errorf("with both ETags: %v", err)
	}
	for _, value := range []*string{new("26%"), nil} {
		if err := edit(etag(garbage), api.SettingsChange{garbage: value}); !api.IsConflict(err) {
			t.Errorf("with an outdated ETag: got %v, want a conflict", err)
		}
	}
	if err := edit(etag("s3.region"), api.SettingsChange{"s3.region": new("eu")}); err != nil {
		t.Errorf("another key: %v", err)
	}
}
