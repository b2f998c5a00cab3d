package control

import (
	"context"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/notify"
)

func TestBrokersWaitForTheFinalizedUpgradeAndAreSecret(t *testing.T) {
	v := scripted(t, 1)
	v.level = feature.Brokers - 1
	for name, value := range map[string]string{"notify.brokers": "a=nats://n/events", "notify.broker_passwords": "a=b"} {
		if err := CheckLevel(v, ConfigSet{Values: map[string]string{name: value}}); !ais.IsKind(err, ais.Precondition) {
			t.Errorf("%s: got %v, want a refusal", name, err)
		}
		if IsPublicSetting(name) {
			t.Errorf("%s would be in the audit log, and unsealed on the mountpaths", name)
		}
	}
}

func TestEventOptionsWaitForTheFinalizedUpgrade(t *testing.T) {
	v := scripted(t, 1)
	v.level = feature.EventOptions - 1
	rules := notify.Configuration{Rules: []notify.Rule{{Events: []string{notify.UndoExpired}}}}
	for _, c := range []Command{
		ConfigSet{Values: map[string]string{"notify.brokers": "a=kafka://k/events?compression=zstd", "s3.vault_key": "main"}},
		ConfigSet{Values: map[string]string{"notify.webhook_timeouts": "a=5m"}},
		BucketUpdate{Bucket: ais.Bucket{Properties: map[string]string{notify.Property: string(rules.Append(nil))}}},
	} {
		if err := CheckLevel(v, c); !ais.IsKind(err, ais.Precondition) {
			t.Errorf("%v: got %v, want a refusal", c, err)
		}
	}
	if err := CheckLevel(v, ConfigSet{Values: map[string]string{"notify.brokers": "a=kafka://k/events"}}); err != nil {
		t.Errorf("a broker of release 0.5.0: %v", err)
	}
}

// earlierPrimary accepts every command, as a primary does that knows no level for its content.
type earlierPrimary struct{ *Memory }

func (earlierPrimary) Propose(context.Context, Command) (ais.ControlIndex, Result, error) {
	return 1, Result{}, nil
}

func TestANewEventTypeDoesNotReachAnEarlierPrimary(t *testing.T) {
	v := scripted(t, 1)
	v.level = feature.EventOptions - 1
	buckets := NewBuckets(earlierPrimary{NewMemory(v)}, nil, time.Now)
	b := ais.Bucket{Name: "photos"}
	if _, err := buckets.UpdateBucket(t.Context(), b); err != nil {
		t.Fatalf("without a rule: %v", err)
	}
	rules := notify.Configuration{Rules: []notify.Rule{{Events: []string{notify.UndoExpired}}}}
	b.Properties = map[string]string{notify.Property: string(rules.Append(nil))}
	if _, err := buckets.UpdateBucket(t.Context(), b); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("got %v, want a refusal", err)
	}
}
