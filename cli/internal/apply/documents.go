package apply

import (
	"cmp"
	"context"
	"encoding/xml"
	"fmt"
	"reflect"
	"slices"

	"go.yaml.in/yaml/v4"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// document is a setting of a bucket that only the S3 API has. Its value is nil if it is not set.
type document struct {
	field
	subresource string
	encode      func(value any) []byte
	decode      func(text []byte) (any, error)
	empty       any // is put in place of a DELETE, which S3 lacks for this one
}

// shape is the value of an XML document.
type shape interface {
	// normalize refuses what the cluster would refuse, and fills in what it would add.
	normalize() error
}

// documents returns all, in an order in which they can be set.
func documents() []document {
	notifications := xmlDocument[notificationRules]("notifications", "notification", "NotificationConfiguration", "QueueConfigurations")
	notifications.empty = &notificationRules{}
	return []document{
		xmlDocument[encryption]("encryption", "encryption", "ServerSideEncryptionConfiguration", "SSEAlgorithm"),
		xmlDocument[lifecycleRules]("lifecycle", "lifecycle", "LifecycleConfiguration", "Rules"),
		xmlDocument[corsRules]("cors", "cors", "CORSConfiguration", "CORSRules"),
		xmlDocument[website]("website", "website", "WebsiteConfiguration", ""),
		notifications, tagsDocument(), payerDocument(), ownershipDocument(), aclDocument(),
		{field: field{name: "bucket_policy", prune: true, parse: orNone(parsePolicy(nil))}, subresource: "policy",
			encode: func(value any) []byte { return toJSON(value) }, decode: fromJSON},
		xmlDocument[publicAccessBlock]("public_access_block", "publicAccessBlock", "PublicAccessBlockConfiguration", ""),
	}
}

// xmlDocument makes the document of a shape. A list or a single value in the file stands for the shape's key short.
func xmlDocument[T any, P interface {
	*T
	shape
}](name, subresource, root, short string) document {
	parse := func(_ *File, n *yaml.Node) (any, error) {
		if n.Kind != yaml.MappingNode && short != "" {
			n = &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{node(short), n}}
		}
		value := P(new(T))
		if err := decode(n, reflect.ValueOf(value).Elem()); err != nil {
			return nil, err
		}
		return value, value.normalize()
	}
	return document{field: field{name: name, parse: orNone(parse), prune: true}, subresource: subresource,
		encode: func(value any) []byte { return toXML(root, value) },
		decode: func(text []byte) (any, error) {
			value := P(new(T))
			if err := xml.Unmarshal(text, value); err != nil || name == "notifications" && reflect.ValueOf(*value).IsZero() {
				return nil, err
			}
			return value, nil
		}}
}

func readDocuments(ctx context.Context, c *api.Client, r *resource) error {
	r.etags = map[string]string{}
	for _, d := range documents() {
		text, etag, err := (api.BucketDocument{Client: c, Bucket: r.name, Subresource: d.subresource}).Read(ctx)
		r.etags[d.name] = etag
		if r.values[d.name] = nil; err == nil && text != nil {
			r.values[d.name], err = d.decode(text)
		}
		if err != nil {
			return fmt.Errorf("bucket %s: %s: %w", r.name, d.name, err)
		}
	}
	return nil
}

// checkDocuments checks what depends on the bucket, on other documents or on the cluster.
func checkDocuments(ctx context.Context, p *planner, want, have *resource) {
	checkPrincipals(ctx, p, want, have)
	final := func(field string) any {
		if want.has(field) || p.Prune && p.kind.field(field).prune {
			return want.values[field]
		}
		return have.values[field]
	}
	block, _ := final("public_access_block").(*publicAccessBlock)
	block = cmp.Or(block, &publicAccessBlock{})
	hadBlock, _ := have.values["public_access_block"].(*publicAccessBlock)
	hadBlock = cmp.Or(hadBlock, &publicAccessBlock{})
	if value := want.values["bucket_policy"]; value != nil && show(value) != show(have.values["bucket_policy"]) {
		parsed, err := policy.ParseBucket(toJSON(value), want.name, nil)
		if err := checkPolicy(parsed, err); err != nil {
			p.refuse("bucket_policy", "bucket_policy: %v", err)
		} else if parsed.Public() && block.BlockPublicPolicy && hadBlock.BlockPublicPolicy {
			p.refuse("bucket_policy", "bucket_policy is public, which BlockPublicPolicy forbids")
		}
	}
	if rules, ok := want.values["notifications"].(*notificationRules); ok && show(rules) != show(have.values["notifications"]) {
		if err := rules.check(p.webhooks(ctx), p.brokers(ctx)); err != nil {
			p.refuse("notifications", "notifications: %v (the configuration keys notify.webhooks and notify.brokers name the destinations)", err)
		}
	}
	if final("acl") != nil && want.text("ownership") == string(access.BucketOwnerEnforced) {
		p.refuse("ownership", "BucketOwnerEnforced allows no acl: set acl to none")
	}
}

// writeDocuments removes before it sets, and changes an existing public access block first, because these settings
// restrict each other.
func writeDocuments(ctx context.Context, c *api.Client, s *step) error {
	all := slices.DeleteFunc(documents(), func(d document) bool {
		return !s.changes(d.name) || s.have == nil && s.changed[d.name] == nil && d.prune
	})
	rank := func(d document) int {
		if s.changed[d.name] == nil || d.name == "public_access_block" && s.have != nil && s.have.values[d.name] != nil {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(all, func(a, b document) int { return rank(a) - rank(b) })
	for _, d := range all {
		stored := api.BucketDocument{Client: c, Bucket: s.want.name, Subresource: d.subresource}
		if s.have != nil {
			stored.Client = api.IfMatch(c, s.have.etags[d.name])
		}
		var err error
		switch value := s.changed[d.name]; {
		case d.name == "acl":
			err = writeACL(ctx, stored, value)
		case value != nil:
			err = stored.Put(ctx, d.encode(value))
		case d.empty != nil:
			err = stored.Put(ctx, d.encode(d.empty))
		default:
			err = stored.Delete(ctx)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", d.name, err)
		}
	}
	return nil
}
