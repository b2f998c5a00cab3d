package s3

import (
	"encoding/xml"
	"strconv"
	"strings"
)

// bucketWebsite says how a bucket is read as a web site (site.go).
var bucketWebsite = bucketDocument[websiteDocument]{
	property: "website",
	missing:  codeNoSuchWebsite,
	parse:    parseWebsite,
	form:     (*websiteDocument).form,
	limit:    websiteBodyMax,
}

const (
	websiteBodyMax  = 128 << 10 // bytes
	websiteRulesMax = 50
)

type websiteDocument struct {
	XMLName xml.Name `xml:"WebsiteConfiguration"`
	All     *struct {
		HostName string `xml:"HostName"`
		Protocol string `xml:"Protocol"`
	} `xml:"RedirectAllRequestsTo"`
	Index *struct {
		Suffix string `xml:"Suffix"`
	} `xml:"IndexDocument"`
	Error *struct {
		Key string `xml:"Key"`
	} `xml:"ErrorDocument"`
	Rules *struct {
		List []siteRule `xml:"RoutingRule"`
	} `xml:"RoutingRules"`
}

// siteRule sends some requests elsewhere.
type siteRule struct {
	Condition *siteCondition `xml:"Condition"`
	Redirect  *siteRedirect  `xml:"Redirect"`
}

// siteCondition must hold in all its parts. One about a status is looked at once there is an error.
type siteCondition struct {
	Prefix *string `xml:"KeyPrefixEquals"`
	Status *int    `xml:"HttpErrorCodeReturnedEquals"`
}

type siteRedirect struct {
	HostName      *string `xml:"HostName"`
	Protocol      *string `xml:"Protocol"`
	ReplacePrefix *string `xml:"ReplaceKeyPrefixWith"`
	ReplaceKey    *string `xml:"ReplaceKeyWith"`
	Status        *int    `xml:"HttpRedirectCode"`
}

// parseWebsite reads the configuration and holds it to the rules of AWS.
func parseWebsite(b []byte) (*websiteDocument, error) {
	d := new(websiteDocument)
	if err := parseXML(b, d); err != nil {
		return nil, err
	}
	if d.All != nil {
		if d.Index != nil || d.Error != nil || d.Rules != nil || d.All.HostName == "" {
			return nil, malformedXML("RedirectAllRequestsTo needs a HostName and excludes all other elements")
		}
		return d, checkProtocol(d.All.Protocol)
	}
	if d.Index == nil {
		return nil, failArgument("A value for IndexDocument Suffix must be provided if RedirectAllRequestsTo is empty", "IndexDocument", "null")
	}
	if d.Index.Suffix == "" || strings.Contains(d.Index.Suffix, "/") {
		return nil, failArgument("The IndexDocument Suffix is not well formed", "IndexDocument", d.Index.Suffix)
	}
	if d.Error != nil && d.Error.Key == "" {
		return nil, failArgument("The ErrorDocument Key is not well formed", "ErrorDocument", "")
	}
	if d.Rules == nil {
		return d, nil
	}
	if n := len(d.Rules.List); n > websiteRulesMax {
		return nil, failWith(codeInvalidRequest, strconv.Itoa(n)+" routing rules provided, the number of routing rules in a website configuration is limited to 50.")
	}
	for i := range d.Rules.List {
		if err := d.Rules.List[i].check(); err != nil {
			return nil, err
		}
	}
	return d, nil
}

func checkProtocol(protocol string) error {
	if protocol != "" && protocol != "http" && protocol != "https" {
		return failWith(codeInvalidRequest, "Invalid protocol, protocol can be http or https. If not defined the protocol will be selected automatically.")
	}
	return nil
}

func (s *siteRule) check() error {
	if s.Redirect == nil || *s.Redirect == (siteRedirect{}) || s.Condition != nil && *s.Condition == (siteCondition{}) {
		return malformedXML("each RoutingRule needs a Redirect, and neither Redirect nor Condition may be empty")
	}
	if s.Condition != nil && s.Condition.Status != nil {
		if n := *s.Condition.Status; !(n >= 400 && n <= 417 || n >= 500 && n <= 505) {
			return failWith(codeInvalidRequest, "The provided HTTP error code ("+strconv.Itoa(n)+") is not valid. Valid codes are 4XX or 5XX.")
		}
	}
	to := s.Redirect
	if to.ReplaceKey != nil && to.ReplacePrefix != nil {
		return failWith(codeInvalidRequest, "You can only define ReplaceKeyPrefix or ReplaceKey but not both.")
	}
	if to.Status != nil {
		if n := *to.Status; !(n >= 301 && n <= 305 || n == 307 || n == 308) {
			return failWith(codeInvalidRequest, "The provided HTTP redirect code ("+strconv.Itoa(n)+") is not valid. Valid codes are 3XX except 300.")
		}
	}
	if to.Protocol != nil {
		return checkProtocol(*to.Protocol)
	}
	return nil
}

// form is the document as GET answers it.
func (d *websiteDocument) form() []byte {
	b := appendDocument(nil, "WebsiteConfiguration")
	if d.All != nil {
		b = appendOpen(b, "RedirectAllRequestsTo")
		b = appendElement(b, "HostName", d.All.HostName)
		if d.All.Protocol != "" {
			b = appendElement(b, "Protocol", d.All.Protocol)
		}
		b = appendClose(b, "RedirectAllRequestsTo")
	}
	if d.Index != nil {
		b = appendClose(appendElement(appendOpen(b, "IndexDocument"), "Suffix", d.Index.Suffix), "IndexDocument")
	}
	if d.Error != nil {
		b = appendClose(appendElement(appendOpen(b, "ErrorDocument"), "Key", d.Error.Key), "ErrorDocument")
	}
	if d.Rules != nil {
		b = appendOpen(b, "RoutingRules")
		for i := range d.Rules.List {
			b = d.Rules.List[i].appendTo(b)
		}
		b = appendClose(b, "RoutingRules")
	}
	return appendClose(b, "WebsiteConfiguration")
}

func (s *siteRule) appendTo(b []byte) []byte {
	text := func(name string, v *string) {
		if v != nil {
			b = appendElement(b, name, *v)
		}
	}
	number := func(name string, v *int) {
		if v != nil {
			b = appendIntElement(b, name, int64(*v))
		}
	}
	b = appendOpen(b, "RoutingRule")
	if s.Condition != nil {
		b = appendOpen(b, "Condition")
		number("HttpErrorCodeReturnedEquals", s.Condition.Status)
		text("KeyPrefixEquals", s.Condition.Prefix)
		b = appendClose(b, "Condition")
	}
	b = appendOpen(b, "Redirect")
	text("Protocol", s.Redirect.Protocol)
	text("HostName", s.Redirect.HostName)
	text("ReplaceKeyPrefixWith", s.Redirect.ReplacePrefix)
	text("ReplaceKeyWith", s.Redirect.ReplaceKey)
	number("HttpRedirectCode", s.Redirect.Status)
	b = appendClose(b, "Redirect")
	return appendClose(b, "RoutingRule")
}
