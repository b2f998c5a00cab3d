package events

import (
	"log/slog"
	"testing"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/nodetest"
)

func TestWebhooksGetTheirTokens(t *testing.T) {
	c := nodetest.New(t, 1)
	c.Apply(control.ConfigSet{Values: map[string]string{"notify.webhooks": "a=http://a.test b=http://b.test", "notify.webhook_tokens": "b=c2VjcmV0=="}})
	if got := Webhooks(c.Nodes[0].State.Config(), slog.New(slog.DiscardHandler)); len(got) != 2 || got[0].Token != "" || got[1].Token != "c2VjcmV0==" {
		t.Errorf("got %+v", got)
	}
}

func TestWebhooksGetTheirTimeouts(t *testing.T) {
	c := nodetest.New(t, 1)
	c.Apply(control.ConfigSet{Values: map[string]string{"notify.webhooks": "a=http://a.test b=http://b.test", "notify.webhook_timeouts": "b=5m"}})
	if got := Webhooks(c.Nodes[0].State.Config(), slog.New(slog.DiscardHandler)); len(got) != 2 || got[0].Timeout != 0 || got[1].Timeout != 5*time.Minute {
		t.Errorf("got %+v", got)
	}
}
