package kms

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"
)

const (
	reasonUnavailable = "unavailable"
	reasonRefused     = "refused"

	notesMax = 3 // keys that one node names
)

// InUse reports whether this node or its cluster has anything to do with a key service.
func (k *Keys) InUse() bool {
	return k.config.Service != nil || k.Default() != "" || len(k.config.State.View().KMSRoots()) > 0
}

// Outage says why this node cannot use the service, or returns "". A cluster that has turned the service off, and has
// removed the nodes' settings, has none.
func (k *Keys) Outage() string {
	err := k.link.away()
	if err == nil || k.config.Service == nil && k.Default() == "" {
		return ""
	}
	return err.Error()
}

// Notes describes settings that do not match, a login that ends soon, delayed rewrapping, and keys that requests have
// recently failed to get. It makes no call.
func (k *Keys) Notes() (notes []string) {
	switch {
	case !k.InUse() || k.Outage() != "":
		return nil
	case k.config.Service == nil:
		return []string{"objects that were stored with Vault are unavailable: " + errNoService.Error()}
	case k.Default() == "":
		notes = append(notes, "new SSE-KMS objects do not use Vault until s3.vault_key is set")
	}
	if note := k.link.expiryNote(); note != "" {
		notes = append(notes, note)
	}
	if cause := k.unrewrapped.Load(); cause != nil {
		notes = append(notes, fmt.Sprintf("not all root keys are rewrapped yet, so retire no version of a KMS key: %v", *cause))
	}
	failures := append(k.opened.failures(), k.created.failures()...) // any writer can mistype names, so those come last
	return append(notes, failures[:min(len(failures), notesMax)]...)
}

// Metrics returns the collectors of the node.
func (k *Keys) Metrics() []prometheus.Collector {
	outage := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "ais_kms_unavailable",
		Help: "1 while this node cannot reach Vault, cannot log in, or lacks the settings that the cluster needs for it."}, func() float64 {
		if k.Outage() != "" {
			return 1
		}
		return 0
	})
	expiring := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "ais_kms_token_expiring",
		Help: "1 if this node's Vault token expires within a week and cannot be extended."}, func() float64 {
		if k.link.expiry().IsZero() {
			return 0
		}
		return 1
	})
	return []prometheus.Collector{outage, expiring, k.failed, k.versions}
}

func newFailedRequests() *prometheus.CounterVec {
	failed := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "ais_kms_failed_requests_total",
		Help: "Reads and writes that got no key, because Vault was unavailable or refused it."}, []string{"reason"})
	failed.WithLabelValues(reasonUnavailable)
	failed.WithLabelValues(reasonRefused)
	return failed
}

func newVersions() *prometheus.GaugeVec {
	return prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "ais_kms_key_version",
		Help: "Oldest version of a transit key that the cluster needed after its last rewrapping; 0 if that failed. Only on the primary."}, []string{"key"})
}
