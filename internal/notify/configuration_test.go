package notify

import (
	"encoding/xml"
	"strings"
	"testing"
)

func TestCheck(t *testing.T) {
	hooks, err := ParseWebhooks("orders=https://shop.example.org/events  audit=http://user:secret@10.0.0.1:8080")
	if err != nil || len(hooks) != 2 {
		t.Fatalf("webhooks: got %v, %v", hooks, err)
	}
	const queue = "<QueueConfiguration><Queue>arn:ais:sqs::orders:webhook</Queue>"
	const put = "<Event>s3:ObjectCreated:Put</Event></QueueConfiguration>"
	for text, want := range map[string]string{
		"":          "",
		queue + put: "",
		"<QueueConfiguration><Queue>arn:minio:sqs:us-east-1:audit:webhook</Queue>" + put:                                                         "",
		"<QueueConfiguration><Queue>arn:ais:sqs::nobody:webhook</Queue>" + put:                                                                   "destination",
		"<QueueConfiguration><Queue>arn:aws:sqs:us-east-1:1:orders</Queue>" + put:                                                                "destination",
		"<TopicConfiguration><Topic>t</Topic></TopicConfiguration>":                                                                              "destination",
		queue + "</QueueConfiguration>":                                                                                                          "needs an event",
		queue + "<Event>s3:ObjectRestore:*</Event></QueueConfiguration>":                                                                         "not supported",
		queue + "<Id>a</Id>" + put + queue + "<Id>a</Id>" + put:                                                                                  "unique",
		queue + "<Filter><S3Key><FilterRule><Name>colour</Name></FilterRule></S3Key></Filter>" + put:                                             "prefix or suffix",
		queue + "<Filter><S3Key><FilterRule><Name>Prefix</Name></FilterRule><FilterRule><Name>prefix</Name></FilterRule></S3Key></Filter>" + put: "more than one prefix",
	} {
		c := new(Configuration)
		if err := xml.Unmarshal([]byte("<NotificationConfiguration>"+text+"</NotificationConfiguration>"), c); err != nil {
			t.Fatal(err)
		}
		err := c.Check(hooks)
		if got := err == nil; got != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
	for _, text := range []string{"orders", "orders=ftp://x", "a=http://x a=http://y", "a/b=http://x", "=http://x", "a=http://"} {
		if hooks, err := ParseWebhooks(text); err == nil {
			t.Errorf("webhooks %q: got %v, want a refusal", text, hooks)
		}
	}
}

func TestWants(t *testing.T) {
	r := &Rule{Events: []string{"s3:ObjectCreated:*", RemovedDelete}, Filter: &Filter{Rules: []FilterRule{{"Prefix", "in/"}, {"suffix", ".jpg"}}}}
	for question, want := range map[[2]string]bool{
		{CreatedPut, "in/cat.jpg"}: true, {CreatedComplete, "in/cat.jpg"}: true, {RemovedDelete, "in/.jpg"}: true,
		{RemovedMarker, "in/cat.jpg"}: false, {CreatedPut, "in/cat.png"}: false, {CreatedPut, "out/cat.jpg"}: false,
	} {
		if got := r.wants(question[0], question[1]); got != want {
			t.Errorf("%v: got %v, want %v", question, got, want)
		}
	}
}

func TestFiltersMayBeURLEncoded(t *testing.T) {
	for test, want := range map[[2]string]bool{
		{"my+photos/", "my photos/a"}: true, {"day%3D1/", "day=1/a"}: true, {"day=1/", "day=1/a"}: true,
		{"c++/", "c++/a"}: true, {"100%", "100%/a"}: true, {"100%", "other"}: false, {"a%2Bb", "a b"}: false,
	} {
		if got := (FilterRule{"prefix", test[0]}).matches(test[1]); got != want {
			t.Errorf("%q: got %t", test, got)
		}
	}
}

func TestTokens(t *testing.T) {
	for _, text := range []string{"hunter2", "hunter2==", "a=Bearer hunter2", "a=hunter2 a=hunter2", "a=hunter2\x01"} {
		if _, err := ParseTokens(text); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: got %v, want an error without the token", text, err)
		}
	}
	if got, err := UnredactTokens(Redact("a=hunter2", true)+" b=new", "a=hunter2"); got != "a=hunter2 b=new" {
		t.Errorf("written back: got %q, %v", got, err)
	}
}

// mc sends the remaining rules with their ids, and a new one without.
func TestANewRuleGetsAnUnusedID(t *testing.T) {
	c := new(Configuration)
	for _, id := range []string{"webhook-2", "", "", "webhook-3"} {
		c.Rules = append(c.Rules, Rule{ID: id, Queue: "arn:ais:sqs::orders:webhook", Events: []string{CreatedPut}})
	}
	if err := c.Check([]Webhook{{Name: "orders"}}); err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"webhook-2", "webhook-4", "webhook-5", "webhook-3"} {
		if got := c.Rules[i].ID; got != want {
			t.Errorf("rule %d: got the id %q, want %q", i+1, got, want)
		}
	}
}

func TestMinIOsRulesCauseOneEvent(t *testing.T) {
	rule := Rule{Queue: "arn:minio:sqs::orders:webhook", Events: []string{CreatedPut}}
	wider := Rule{Queue: rule.Queue, Events: []string{"s3:ObjectCreated:*"}}
	c := &Configuration{Rules: []Rule{rule, wider, rule}}
	if err := c.Check([]Webhook{{Name: "orders"}}); err != nil || len(c.Rules) != 2 {
		t.Fatalf("got %+v, error %v, want the repeated rule to be dropped", c.Rules, err)
	}
	s := newShop(t)
	if ForMinIO(s.photos) {
		t.Error("a rule with the ARN of ais counts as MinIO's")
	}
	s.photos.Properties[Property] = string(c.Append(nil))
	s.keep(CreatedPut, "a")
	if len(s.bodies) != 1 || !ForMinIO(s.photos) {
		t.Errorf("got %d events, want 1 for MinIO's receiver", len(s.bodies))
	}
}
