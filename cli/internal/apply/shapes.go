package apply

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/internal/notify"
)

// The keys of these documents are those of the AWS CLI's JSON, so that its files can be pasted.

func toXML(root string, value any) []byte {
	var text bytes.Buffer
	if err := xml.NewEncoder(&text).EncodeElement(value, xml.StartElement{Name: xml.Name{Local: root}}); err != nil {
		panic(fmt.Sprintf("manifest: encode %T: %v", value, err))
	}
	return text.Bytes()
}

type encryption struct {
	Algorithm *string `yaml:"SSEAlgorithm,omitempty" xml:"Rule>ApplyServerSideEncryptionByDefault>SSEAlgorithm"`
	KeyID     *string `yaml:"KMSMasterKeyID,omitempty" xml:"Rule>ApplyServerSideEncryptionByDefault>KMSMasterKeyID"`
	BucketKey bool    `yaml:"BucketKeyEnabled,omitempty" xml:"Rule>BucketKeyEnabled"`
	Blocked   *string `yaml:"BlockedEncryptionType,omitempty" xml:"Rule>BlockedEncryptionTypes>EncryptionType"`
}

func (e *encryption) normalize() error {
	switch {
	case e.Algorithm == nil && e.Blocked == nil, e.Algorithm != nil && *e.Algorithm != "AES256" && *e.Algorithm != "aws:kms":
		return errors.New("want AES256, aws:kms or none")
	case e.KeyID != nil && (e.Algorithm == nil || *e.Algorithm != "aws:kms" || *e.KeyID == ""):
		return errors.New("KMSMasterKeyID needs a value, and the SSEAlgorithm aws:kms")
	case e.Blocked != nil && *e.Blocked != "SSE-C" && *e.Blocked != "NONE":
		return errors.New("BlockedEncryptionType: want SSE-C or NONE")
	}
	return nil
}

type lifecycleRules struct {
	Rules []struct {
		ID     string  `yaml:"ID,omitempty" xml:"ID,omitempty"`
		Status string  `yaml:"Status"`
		Prefix *string `yaml:"Prefix,omitempty"`
		Filter *struct {
			Prefix  *string `yaml:"Prefix,omitempty"`
			Tag     *tag    `yaml:"Tag,omitempty"`
			Greater *int64  `yaml:"ObjectSizeGreaterThan,omitempty" xml:"ObjectSizeGreaterThan"`
			Less    *int64  `yaml:"ObjectSizeLessThan,omitempty" xml:"ObjectSizeLessThan"`
			And     *struct {
				Prefix  *string `yaml:"Prefix,omitempty"`
				Tags    []tag   `yaml:"Tags,omitempty" xml:"Tag"`
				Greater *int64  `yaml:"ObjectSizeGreaterThan,omitempty" xml:"ObjectSizeGreaterThan"`
				Less    *int64  `yaml:"ObjectSizeLessThan,omitempty" xml:"ObjectSizeLessThan"`
			} `yaml:"And,omitempty"`
		} `yaml:"Filter,omitempty"`
		Expiration *struct {
			Days   *int   `yaml:"Days,omitempty"`
			Date   string `yaml:"Date,omitempty" xml:",omitempty"`
			Marker *bool  `yaml:"ExpiredObjectDeleteMarker,omitempty" xml:"ExpiredObjectDeleteMarker"`
		} `yaml:"Expiration,omitempty"`
		Noncurrent *noncurrent `yaml:"NoncurrentVersionExpiration,omitempty" xml:"NoncurrentVersionExpiration"`
		Abort      *struct {
			Days *int `yaml:"DaysAfterInitiation,omitempty" xml:"DaysAfterInitiation"`
		} `yaml:"AbortIncompleteMultipartUpload,omitempty" xml:"AbortIncompleteMultipartUpload"`
		Transitions []struct {
			Days  *int   `yaml:"Days,omitempty"`
			Date  string `yaml:"Date,omitempty" xml:",omitempty"`
			Class string `yaml:"StorageClass" xml:"StorageClass"`
		} `yaml:"Transitions,omitempty" xml:"Transition"`
		NoncurrentTransitions []struct {
			Days  *int   `yaml:"NoncurrentDays,omitempty" xml:"NoncurrentDays"`
			Keep  *int   `yaml:"NewerNoncurrentVersions,omitempty" xml:"NewerNoncurrentVersions"`
			Class string `yaml:"StorageClass" xml:"StorageClass"`
		} `yaml:"NoncurrentVersionTransitions,omitempty" xml:"NoncurrentVersionTransition"`
	} `yaml:"Rules" xml:"Rule"`
}

type noncurrent struct {
	Days *int `yaml:"NoncurrentDays,omitempty" xml:"NoncurrentDays"`
	Keep *int `yaml:"NewerNoncurrentVersions,omitempty" xml:"NewerNoncurrentVersions"`
}

type tag struct {
	Key   string `yaml:"Key"`
	Value string `yaml:"Value"`
}

func (l *lifecycleRules) normalize() error {
	var c lifecycle.Configuration
	if err := xml.Unmarshal(toXML("LifecycleConfiguration", l), &c); err != nil {
		return err
	}
	if err := c.Check(); err != nil {
		return doubtError{err}
	}
	*l = lifecycleRules{}
	return xml.Unmarshal(c.Append(nil), l)
}

type corsRules struct {
	Rules []struct {
		ID      string   `yaml:"ID,omitempty" xml:",omitempty"`
		Origins []string `yaml:"AllowedOrigins,flow" xml:"AllowedOrigin"`
		Methods []string `yaml:"AllowedMethods,flow" xml:"AllowedMethod"`
		Headers []string `yaml:"AllowedHeaders,flow,omitempty" xml:"AllowedHeader"`
		Exposed []string `yaml:"ExposeHeaders,flow,omitempty" xml:"ExposeHeader"`
		MaxAge  *int32   `yaml:"MaxAgeSeconds,omitempty" xml:"MaxAgeSeconds"`
	} `yaml:"CORSRules" xml:"CORSRule"`
}

func (c *corsRules) normalize() error {
	if len(c.Rules) == 0 || len(c.Rules) > 100 {
		return errors.New("want 1 to 100 rules")
	}
	for i, r := range c.Rules {
		problem := ""
		switch {
		case len(r.Origins) == 0 || len(r.Methods) == 0:
			problem = "it needs AllowedOrigins and AllowedMethods"
		case slices.ContainsFunc(r.Methods, func(m string) bool { return !slices.Contains([]string{"GET", "PUT", "POST", "DELETE", "HEAD"}, m) }):
			problem = "the methods are GET, PUT, POST, DELETE and HEAD"
		case slices.ContainsFunc(slices.Concat(r.Origins, r.Headers), func(s string) bool { return strings.Count(s, "*") > 1 }):
			problem = "an origin or header may have one wildcard"
		case strings.Contains(strings.Join(r.Exposed, ""), "*"):
			problem = "ExposeHeaders may have no wildcard"
		case strings.ContainsAny(strings.Join(slices.Concat(r.Headers, r.Exposed), ""), " ,:;"):
			problem = "list each header name by itself"
		case r.MaxAge != nil && *r.MaxAge < 0:
			problem = "MaxAgeSeconds is negative"
		default:
			continue
		}
		return fmt.Errorf("rule %d: %s", i+1, problem)
	}
	return nil
}

type website struct {
	RedirectAll *struct {
		HostName string `yaml:"HostName"`
		Protocol string `yaml:"Protocol,omitempty" xml:",omitempty"`
	} `yaml:"RedirectAllRequestsTo,omitempty" xml:"RedirectAllRequestsTo"`
	IndexDocument *struct {
		Suffix string `yaml:"Suffix"`
	} `yaml:"IndexDocument,omitempty"`
	ErrorDocument *struct {
		Key string `yaml:"Key"`
	} `yaml:"ErrorDocument,omitempty"`
	Rules *[]routingRule `yaml:"RoutingRules,omitempty" xml:"RoutingRules>RoutingRule"`
}

type routingRule struct {
	Condition *struct {
		Prefix *string `yaml:"KeyPrefixEquals,omitempty" xml:"KeyPrefixEquals"`
		Status *int    `yaml:"HttpErrorCodeReturnedEquals,omitempty" xml:"HttpErrorCodeReturnedEquals"`
	} `yaml:"Condition,omitempty"`
	Redirect *struct {
		HostName      *string `yaml:"HostName,omitempty"`
		Protocol      *string `yaml:"Protocol,omitempty"`
		ReplacePrefix *string `yaml:"ReplaceKeyPrefixWith,omitempty" xml:"ReplaceKeyPrefixWith"`
		ReplaceKey    *string `yaml:"ReplaceKeyWith,omitempty" xml:"ReplaceKeyWith"`
		Status        *int    `yaml:"HttpRedirectCode,omitempty" xml:"HttpRedirectCode"`
	} `yaml:"Redirect,omitempty"`
}

func (r *routingRule) check() error {
	when, to := r.Condition, r.Redirect
	switch {
	case to == nil || reflect.ValueOf(*to).IsZero() || when != nil && reflect.ValueOf(*when).IsZero():
		return errors.New("it needs a Redirect, and neither Redirect nor Condition may be empty")
	case when != nil && when.Status != nil && (*when.Status < 400 || *when.Status > 417) && (*when.Status < 500 || *when.Status > 505):
		return errors.New("HttpErrorCodeReturnedEquals: want 400 to 417, or 500 to 505")
	case to.ReplaceKey != nil && to.ReplacePrefix != nil:
		return errors.New("give ReplaceKeyWith or ReplaceKeyPrefixWith, not both")
	case to.Status != nil && (*to.Status < 301 || *to.Status > 308 || *to.Status == 306):
		return errors.New("HttpRedirectCode: want 301 to 305, 307 or 308")
	case to.Protocol != nil:
		return checkProtocol(*to.Protocol)
	}
	return nil
}

func checkProtocol(protocol string) error {
	if !slices.Contains([]string{"", "http", "https"}, protocol) {
		return fmt.Errorf("the Protocol is http or https, not %q", protocol)
	}
	return nil
}

func (w *website) normalize() error {
	if w.Rules != nil && len(*w.Rules) == 0 {
		w.Rules = nil
	}
	switch {
	case w.RedirectAll != nil && (w.RedirectAll.HostName == "" || w.IndexDocument != nil || w.ErrorDocument != nil || w.Rules != nil):
		return errors.New("RedirectAllRequestsTo needs a HostName, and allows no other key beside it")
	case w.RedirectAll == nil && (w.IndexDocument == nil || w.IndexDocument.Suffix == "" || strings.Contains(w.IndexDocument.Suffix, "/")):
		return errors.New("want IndexDocument with a Suffix, such as index.html")
	case w.RedirectAll != nil:
		return checkProtocol(w.RedirectAll.Protocol)
	case w.ErrorDocument != nil && w.ErrorDocument.Key == "":
		return errors.New("ErrorDocument needs a Key")
	case w.Rules == nil:
		return nil
	case len(*w.Rules) > 50:
		return errors.New("want at most 50 RoutingRules")
	}
	for i, r := range *w.Rules {
		if err := r.check(); err != nil {
			return fmt.Errorf("rule %d: %w", i+1, err)
		}
	}
	return nil
}

type notificationRules struct {
	Rules []struct {
		ID     string   `yaml:"Id" xml:"Id"`
		Queue  string   `yaml:"QueueArn"`
		Events []string `yaml:"Events,flow" xml:"Event"`
		Filter *struct {
			Key struct {
				Rules []struct {
					Name  string `yaml:"Name"`
					Value string `yaml:"Value"`
				} `yaml:"FilterRules" xml:"FilterRule"`
			} `yaml:"Key" xml:"S3Key"`
		} `yaml:"Filter,omitempty"`
	} `yaml:"QueueConfigurations" xml:"QueueConfiguration"`
}

func (n *notificationRules) normalize() error {
	if len(n.Rules) == 0 {
		return errors.New("want at least one rule, or none")
	}
	for i := range n.Rules {
		if n.Rules[i].ID == "" {
			n.Rules[i].ID = fmt.Sprintf("webhook-%d", i+1)
		}
	}
	return nil
}

func (n *notificationRules) check(hooks []notify.Webhook, brokers []notify.Broker) error {
	var c notify.Configuration
	if err := xml.Unmarshal(toXML("NotificationConfiguration", n), &c); err != nil {
		return err
	}
	return c.CheckWith(hooks, brokers)
}

type publicAccessBlock struct {
	BlockPublicAcls       bool `yaml:"BlockPublicAcls"`
	IgnorePublicAcls      bool `yaml:"IgnorePublicAcls"`
	BlockPublicPolicy     bool `yaml:"BlockPublicPolicy"`
	RestrictPublicBuckets bool `yaml:"RestrictPublicBuckets"`
}

func (*publicAccessBlock) normalize() error { return nil }
