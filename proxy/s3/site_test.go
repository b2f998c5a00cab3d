package s3

import (
	"strings"
	"testing"
)

func TestParseWebsite(t *testing.T) {
	site := func(inner string) string { return "<WebsiteConfiguration>" + inner + "</WebsiteConfiguration>" }
	const index = "<IndexDocument><Suffix>index.html</Suffix></IndexDocument>"
	rules := func(rule string) string {
		return site(index + "<RoutingRules><RoutingRule>" + rule + "</RoutingRule></RoutingRules>")
	}
	to := func(s string) string { return "<Redirect>" + s + "</Redirect>" }
	const elsewhere = "<HostName>h</HostName>"
	for _, c := range []struct{ name, body, code string }{
		{"an index", site(index), ""},
		{"with errors", site(index + "<ErrorDocument><Key>e</Key></ErrorDocument>"), ""},
		{"all elsewhere", site("<RedirectAllRequestsTo><HostName>h</HostName><Protocol>https</Protocol></RedirectAllRequestsTo>"), ""},
		{"all elsewhere by ftp", site("<RedirectAllRequestsTo><HostName>h</HostName><Protocol>ftp</Protocol></RedirectAllRequestsTo>"), "InvalidRequest"},
		{"all elsewhere, and an index", site("<RedirectAllRequestsTo><HostName>h</HostName></RedirectAllRequestsTo>" + index), "MalformedXML"},
		{"nothing", site(""), "InvalidArgument"},
		{"an index in a folder", site("<IndexDocument><Suffix>a/b</Suffix></IndexDocument>"), "InvalidArgument"},
		{"an error document without a name", site(index + "<ErrorDocument><Key/></ErrorDocument>"), "InvalidArgument"},
		{"a rule", rules("<Condition><KeyPrefixEquals>a</KeyPrefixEquals></Condition>" + to(elsewhere)), ""},
		{"a rule without effect", rules(to("")), "MalformedXML"},
		{"a rule with an empty condition", rules("<Condition/>" + to(elsewhere)), "MalformedXML"},
		{"a rule that says two things", rules(to("<ReplaceKeyWith>a</ReplaceKeyWith><ReplaceKeyPrefixWith>b</ReplaceKeyPrefixWith>")), "InvalidRequest"},
		{"a redirect with status 300", rules(to(elsewhere + "<HttpRedirectCode>300</HttpRedirectCode>")), "InvalidRequest"},
		{"an error with status 399", rules("<Condition><HttpErrorCodeReturnedEquals>399</HttpErrorCodeReturnedEquals></Condition>" + to(elsewhere)), "InvalidRequest"},
		{"a status that is none", rules(to(elsewhere + "<HttpRedirectCode>3xx</HttpRedirectCode>")), "MalformedXML"},
		{"51 rules", site(index + "<RoutingRules>" + strings.Repeat("<RoutingRule>"+to(elsewhere)+"</RoutingRule>", 51) + "</RoutingRules>"), "InvalidRequest"},
	} {
		d, err := parseWebsite([]byte(c.body))
		if codeOfError(err) != c.code {
			t.Errorf("%s: got %v, want code %q", c.name, err, c.code)
		}
		if err != nil {
			continue
		}
		if again, err := parseWebsite(d.form()); err != nil || string(again.form()) != string(d.form()) {
			t.Errorf("%s: its form, read again: got %v, want the same\n%s", c.name, err, d.form())
		}
	}
}

func TestSite(t *testing.T) {
	w := newWorld(t, func(c *setup) { c.SiteDomains = []string{"site.test"} })
	w.bucket("pages")
	w.bucket("moved")
	w.bucket("plain")
	w.expect(204, "", "PUT", "/pages?policy", `{"Version": "2012-10-17", "Statement": [
{"Effect": "Allow", "Principal": "*", "Action": ["s3:GetObject", "s3:ListBucket"], "Resource": ["arn:aws:s3:::pages", "arn:aws:s3:::pages/*"]},
{"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::pages/secret"}]}`)
	w.expect(200, "", "PUT", "/moved?website", `<WebsiteConfiguration><RedirectAllRequestsTo><HostName>new.test</HostName><Protocol>https</Protocol></RedirectAllRequestsTo></WebsiteConfiguration>`)
	w.expect(200, "", "PUT", "/pages?website", `<WebsiteConfiguration><IndexDocument><Suffix>index.html</Suffix></IndexDocument>
<ErrorDocument><Key>error.html</Key></ErrorDocument><RoutingRules>
<RoutingRule><Condition><KeyPrefixEquals>old/</KeyPrefixEquals></Condition><Redirect><ReplaceKeyPrefixWith>new/</ReplaceKeyPrefixWith><HttpRedirectCode>302</HttpRedirectCode></Redirect></RoutingRule>
<RoutingRule><Condition><KeyPrefixEquals>lost/</KeyPrefixEquals><HttpErrorCodeReturnedEquals>404</HttpErrorCodeReturnedEquals></Condition><Redirect><HostName>found.test</HostName><ReplaceKeyWith>here</ReplaceKeyWith></Redirect></RoutingRule>
</RoutingRules></WebsiteConfiguration>`)
	for _, key := range []string{"index.html", "docs/index.html", "error.html", "lost/but-there"} {
		w.put("pages", key, "page "+key)
	}
	w.expect(200, "", "PUT", "/pages/link", "", "X-Amz-Website-Redirect-Location", "/docs/")
	for _, c := range []struct {
		host, path string
		status     int
		want       string // in the body, or where it leads
	}{
		{"pages", "/", 200, "page index.html"},
		{"pages", "/docs/", 200, "page docs/index.html"},
		{"pages", "/docs", 302, "http://pages.site.test/docs/"},
		{"pages", "/docs/index.html?x=1", 200, "page docs/index.html"},
		{"pages", "/nothing", 404, "page error.html"},
		{"pages", "/secret", 403, "page error.html"},
		{"pages", "/old/a%20b", 302, "http://pages.site.test/new/a%20b"},
		{"pages", "/lost/x", 301, "http://found.test/here"},
		{"pages", "/lost/but-there", 200, "page lost/but-there"},
		{"pages", "/link", 301, "/docs/"},
		{"pages", "/v1/x", 404, "page error.html"},
		{"moved", "/a/b", 301, "https://new.test/a/b"},
		{"plain", "/", 404, "<li>Code: NoSuchWebsiteConfiguration</li>"},
		{"nowhere", "/", 404, "<li>Code: NoSuchBucket</li>"},
	} {
		got := w.send(w.request("GET", c.path, "", "Host", c.host+".site.test"))
		if got.status != c.status || got.status/100 == 3 && got.header.Get("Location") != c.want || got.status/100 != 3 && !strings.Contains(got.body, c.want) {
			t.Errorf("%s%s: got %d %q %s, want %d %s", c.host, c.path, got.status, got.header.Get("Location"), got.body, c.status, c.want)
		}
	}
	if got := w.send(w.request("PUT", "/x", "y", "Host", "pages.site.test")); got.status != 405 {
		t.Errorf("a write to a site: got %d, want 405", got.status)
	}
}

func TestBucketOptions(t *testing.T) {
	w := newWorld(t)
	w.bucket("optional")
	for _, c := range []struct {
		sub, body string
		status    int
		code      string
		after     string
	}{
		{"requestPayment", "<RequestPaymentConfiguration><Payer>Requester</Payer></RequestPaymentConfiguration>", 200, "", "<Payer>Requester</Payer>"},
		{"requestPayment", "<RequestPaymentConfiguration><Payer>Me</Payer></RequestPaymentConfiguration>", 400, "MalformedXML", "<Payer>Requester</Payer>"},
		{"accelerate", "<AccelerateConfiguration><Status>Enabled</Status></AccelerateConfiguration>", 501, "NotImplemented", "></AccelerateConfiguration>"},
		{"accelerate", "<AccelerateConfiguration><Status>Suspended</Status></AccelerateConfiguration>", 200, "", "<Status>Suspended</Status>"},
		{"logging", "<BucketLoggingStatus/>", 200, "", "></BucketLoggingStatus>"},
		{"logging", "<BucketLoggingStatus><LoggingEnabled><TargetBucket>b</TargetBucket></LoggingEnabled></BucketLoggingStatus>", 501, "NotImplemented", "></BucketLoggingStatus>"},
		{"notification", "<NotificationConfiguration/>", 200, "", "></NotificationConfiguration>"},
		{"notification", "<NotificationConfiguration><TopicConfiguration><Topic>t</Topic></TopicConfiguration></NotificationConfiguration>", 400, "InvalidArgument", "></NotificationConfiguration>"},
	} {
		w.expect(c.status, c.code, "PUT", "/optional?"+c.sub, c.body)
		if got := w.expect(200, "", "GET", "/optional?"+c.sub, ""); !strings.Contains(got.body, c.after) {
			t.Errorf("%s after %s: got %s, want %s in it", c.sub, c.body, got.body, c.after)
		}
	}
}
