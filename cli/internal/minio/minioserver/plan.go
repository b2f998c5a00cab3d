//go:build linux

package minioserver

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

// The bounds of a root password in bytes.
const (
	passwordMin = 8
	passwordMax = 128
)

func (s *Server) readRootKey() error {
	key, err := s.env.rootKey()
	if key.User == "" {
		return err
	}
	return s.setRootKey(key.Variables, key.User, key.Password)
}

func (s *Server) setRootKey(pair [2]string, user, password string) error {
	if err := control.Check(control.KeyPut{Key: control.Key{AccessKey: user, Secret: strings.Repeat("x", passwordMin), Root: true}}); err != nil {
		return ais.Errorf(ais.Invalid, "%s: %w", pair[0], err)
	}
	if len(password) < passwordMin || len(password) > passwordMax {
		return ais.Errorf(ais.Invalid, "%s has %d characters: use %d to %d", pair[1], len(password), passwordMin, passwordMax)
	}
	s.Plan.AccessKey = user
	s.Plan.SecretKey = password
	return nil
}

// settingVariables are the variables that become cluster configuration. Of several names, the first that is set counts.
var settingVariables = [...]struct {
	key     control.Name
	names   []string
	convert func(string) string
}{
	{control.S3Region, []string{"MINIO_SITE_REGION", "MINIO_REGION", "MINIO_REGION_NAME"}, strings.TrimSpace},
	{control.S3CORSOrigins, []string{"MINIO_API_CORS_ALLOW_ORIGIN"}, lowerList},
	{control.S3UploadExpiry, []string{"MINIO_API_STALE_UPLOADS_EXPIRY"}, strings.TrimSpace},
	{control.NetTrustedProxies, []string{"MINIO_API_TRUSTED_PROXIES"}, proxyRanges},
	{control.BucketCompression, []string{"MINIO_COMPRESSION_ENABLE"}, compressionOf},
}

// compressionOf translates a switch. It leaves other values to the check of the key.
func compressionOf(value string) string {
	switch on, err := parseSwitch(value); {
	case err != nil:
		return value
	case on:
		return ais.CompressionZstd
	}
	return ais.CompressionOff
}

// lowerList turns a list with commas into one with spaces, in lower case.
func lowerList(list string) string {
	return strings.Join(strings.Fields(strings.ReplaceAll(strings.ToLower(list), ",", " ")), " ")
}

func (s *Server) readSettings() error {
	s.Plan.Defaults = map[control.Name]string{
		control.BucketIgnoreACLs:  "true",
		control.BucketTrimSlashes: "true",
		control.S3CORSOrigins:     "*",
		control.S3UploadExpiry:    "24h",
	}
	s.Plan.Settings = map[control.Name]string{}
	for _, v := range settingVariables {
		if name, value := s.env.takeFirst(v.names...); name != "" {
			if err := s.set(v.key, v.convert(value), name); err != nil {
				return err
			}
		}
	}
	switch strings.ToLower(strings.TrimSpace(s.Getenv("MINIO_PROMETHEUS_AUTH_TYPE"))) {
	case "public":
		s.Node["public-metrics"] = "true"
		fallthrough
	case "jwt":
		s.env.take("MINIO_PROMETHEUS_AUTH_TYPE")
	}
	return nil
}

// readDomains translates MINIO_DOMAIN. MinIO also starts with a URL, a port or an address there, which then matches no request.
func (s *Server) readDomains() error {
	var domains []string
	for domain := range strings.FieldsSeq(lowerList(s.env.take("MINIO_DOMAIN"))) {
		if control.Check(control.ConfigSet{Values: map[string]string{string(control.S3Domain): domain}}) != nil {
			s.Ignored = append(s.Ignored, domain+" in MINIO_DOMAIN, which is not a domain name")
			continue
		}
		domains = append(domains, domain)
	}
	if len(domains) == 0 {
		return nil
	}
	return s.set(control.S3Domain, strings.Join(domains, " "), "MINIO_DOMAIN")
}

// set adds a setting to the plan, in the form in which the cluster stores it.
func (s *Server) set(key control.Name, value, variable string) error {
	value, err := control.NormalizeSetting(string(key), value)
	if err != nil {
		return ais.Errorf(ais.Invalid, "%s: %w", variable, err)
	}
	s.Plan.Settings[key] = value
	return nil
}

const webhookPrefix = "MINIO_NOTIFY_WEBHOOK_"

// readWebhooks translates the webhooks that are enabled. One without a suffix has the name _, as in MinIO's ARNs.
func (s *Server) readWebhooks() error {
	var hooks, tokens []string
	for _, name := range slices.Sorted(maps.Keys(s.env.values)) {
		suffix, ok := strings.CutPrefix(name, webhookPrefix+"ENABLE")
		if !ok || suffix != "" && suffix[0] != '_' {
			continue
		}
		if on, err := s.env.onOff(name, false); err != nil {
			return err
		} else if !on {
			continue
		}
		id := cmp.Or(strings.TrimPrefix(suffix, "_"), "_")
		endpoint := strings.TrimSpace(s.env.take(webhookPrefix + "ENDPOINT" + suffix))
		if endpoint == "" {
			return ais.Errorf(ais.Invalid, "%s is on, but %sENDPOINT%s is not set", name, webhookPrefix, suffix)
		}
		hooks = append(hooks, id+"="+endpoint)
		token := strings.TrimPrefix(strings.TrimSpace(s.env.take(webhookPrefix+"AUTH_TOKEN"+suffix)), "Bearer ")
		if strings.Contains(token, " ") {
			return ais.Errorf(ais.Invalid, "%sAUTH_TOKEN%s: ais sends only bearer tokens; for Basic, put USER:PASSWORD@ into the endpoint", webhookPrefix, suffix)
		}
		if token != "" {
			tokens = append(tokens, id+"="+token)
		}
	}
	if len(hooks) == 0 {
		return nil
	}
	if err := s.set(control.NotifyWebhooks, strings.Join(hooks, " "), webhookPrefix+"ENDPOINT"); err != nil {
		return err
	}
	return s.set(control.NotifyWebhookTokens, strings.Join(tokens, " "), webhookPrefix+"AUTH_TOKEN")
}
