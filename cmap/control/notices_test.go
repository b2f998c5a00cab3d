package control

import (
	"strings"
	"testing"

	"github.com/ais/ais"
)

func TestTheStatusReceiverMustExist(t *testing.T) {
	v, _, err := scripted(t, 1).Apply(100, ConfigSet{Values: map[string]string{"notify.webhooks": "ops=http://a both=http://b"}})
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"": "", "ops": "", "bus": "", "opz": `no webhook or broker "opz" (configured: ops, both, bus, both)`,
		"both": "both a webhook and a broker", "http://me:secret@a": "want the NAME"} {
		c := ConfigSet{Values: map[string]string{"notify.status": name, "notify.brokers": "bus=nats://a/b both=nats://a/c"}}
		err := Check(c)
		if err == nil {
			err = CheckState(v, c)
		}
		if (err == nil) != (want == "") || err != nil && (!strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret")) {
			t.Errorf("%q: got %v, want %q", name, err, want)
		}
	}
}

func TestWaitingNoticesAreBoundedAndNumbered(t *testing.T) {
	v := scripted(t, 1)
	apply := func(c Command) (err error) {
		v, _, err = v.Apply(v.Index()+1, c)
		return err
	}
	want := func(c Command, oldest uint64, waiting int) {
		t.Helper()
		err := apply(c)
		if n := v.Notices(); err != nil || n.Oldest() != oldest || len(n.Waiting) != waiting {
			t.Errorf("got %d notices from %d on and error %v, want %d from %d on", len(n.Waiting), n.Oldest(), err, waiting, oldest)
		}
	}
	third := strings.Repeat("x", noticeBytesMax/3)
	for number := range uint64(3) {
		want(NoticeAdd{To: "ops", Number: number + 1, Body: third}, 1, int(number)+1)
	}
	if err := apply(NoticeAdd{To: "ops", Number: 3, Body: "again"}); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("a second notice 3: got %v", err)
	}
	want(NoticeAdd{To: "ops", Number: 4, Body: third}, 2, 3)
	want(NoticeSent{1}, 2, 3)
	want(NoticeSent{2}, 3, 2)
	want(NoticeAdd{Number: 5}, 6, 0)
}
