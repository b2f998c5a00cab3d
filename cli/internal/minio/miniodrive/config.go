package miniodrive

import (
	"errors"
	"maps"
	"slices"
	"strings"
)

// Config is what 'mc admin config set' has stored, as far as it differs from MinIO's defaults and matters to clients.
type Config struct {
	// Variables are the settings that 'ais server' has a variable for, by its name. Some are secret.
	Variables map[string]string
	// Configured names the settings that ais has no counterpart of.
	Configured []string
	// RootOff says that the root key and its service accounts are disabled.
	RootOff bool
}

// settingVariables are the settings that carry over, apart from webhooks.
var settingVariables = map[string]string{
	"site region":              "MINIO_SITE_REGION",
	"region name":              "MINIO_REGION_NAME",
	"api cors_allow_origin":    "MINIO_API_CORS_ALLOW_ORIGIN",
	"api stale_uploads_expiry": "MINIO_API_STALE_UPLOADS_EXPIRY",
}

// settingDefaults are the values that say nothing, beside "" and "off".
var settingDefaults = map[string]string{
	"api cors_allow_origin": "*", "api stale_uploads_expiry": "24h", "api root_access": "on", "api requests_max": "0",
	"api object_max_versions": "9223372036854775807", "browser hsts_seconds": "0",
}

// internals are the subsystems and keys that only tune MinIO's own workings and its console.
var internals = strings.Fields(`batch cache callhome crawler credentials drive heal ilm scanner storage_class subnet
	cluster_deadline delete_cleanup_interval disable_odirect list_quorum odirect remote_transport_deadline requests_deadline
	replication_max_lrg_workers replication_max_workers replication_priority stale_uploads_cleanup_interval transition_workers
	comment csp_policy referrer_policy`)

func (d *Drive) config() (Config, error) {
	const what = "the configuration"
	text, err := d.document(SystemFolder, "config/config.json")
	if err != nil {
		return Config{}, d.refuseDamaged(what, err)
	}
	var stored storedConfig
	if text != nil {
		if err := d.decodeJSON(what, text, &stored); err != nil {
			return Config{}, err
		}
	}
	c, err := stored.translate()
	if err != nil {
		return c, d.refuse("%v", err)
	}
	return c, nil
}

// storedConfig has the settings by subsystem and target. The default target is _.
type storedConfig map[string]map[string][]struct{ Key, Value string }

func (stored storedConfig) translate() (Config, error) {
	c := Config{Variables: map[string]string{}}
	for _, system := range slices.Sorted(maps.Keys(stored)) {
		for _, target := range slices.Sorted(maps.Keys(stored[system])) {
			set := map[string]string{}
			for _, pair := range stored[system][target] {
				set[pair.Key] = pair.Value
			}
			if err := c.add(system, target, set); err != nil {
				return c, err
			}
		}
	}
	return c, nil
}

func (c *Config) add(system, target string, set map[string]string) error {
	name := strings.TrimSuffix(system+":"+target, ":_")
	switch {
	case strings.HasPrefix(system, "policy_") && set["url"] != "", system == "etcd" && set["endpoints"] != "":
		return errors.New("access is decided by another service (" + name + "), so its policies could allow more than they do now")
	case set["enable"] == "off", slices.Contains(internals, system):
	case system == "notify_webhook" && set["endpoint"] != "":
		c.addWebhook(name, target, set)
	case system == "compression": // ais has no use for its lists of extensions and types
		if set["enable"] != "" {
			c.Variables["MINIO_COMPRESSION_ENABLE"] = set["enable"]
		}
	case isService(system):
		if set["enable"]+set["server_addr"]+set["config_url"]+set["url"]+set["endpoint"] != "" {
			c.Configured = append(c.Configured, name)
		}
	default:
		c.addKeys(name, set)
	}
	return nil
}

// isService reports whether a subsystem has defaults that mean nothing until it is turned on.
func isService(system string) bool {
	kind, _, _ := strings.Cut(system, "_")
	return slices.Contains([]string{"audit", "etcd", "identity", "lambda", "logger", "notify", "policy"}, kind)
}

func (c *Config) addWebhook(name, target string, set map[string]string) {
	const prefix = "MINIO_NOTIFY_WEBHOOK_"
	suffix := ""
	if target != "_" {
		suffix = "_" + target
	}
	c.Variables[prefix+"ENABLE"+suffix] = "on"
	c.Variables[prefix+"ENDPOINT"+suffix] = set["endpoint"]
	if token := set["auth_token"]; token != "" {
		c.Variables[prefix+"AUTH_TOKEN"+suffix] = token
	}
	if set["client_cert"] != "" {
		c.Configured = append(c.Configured, name+" client_cert")
	}
}

func (c *Config) addKeys(system string, set map[string]string) {
	for _, key := range slices.Sorted(maps.Keys(set)) {
		switch name, value := system+" "+key, set[key]; {
		case value == "", value == settingDefaults[name], slices.Contains(internals, key):
		case name == "api root_access": // MinIO takes every value but "on" for off
			c.RootOff = true
		case settingVariables[name] != "":
			c.Variables[settingVariables[name]] = value
		case value != "off":
			c.Configured = append(c.Configured, name)
		}
	}
}
