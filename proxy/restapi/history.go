package restapi

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/ais/ais"
)

// HistoryMax is how long a node keeps its request rates.
const HistoryMax = time.Hour

// History adds up the recent request rates of nodes.
type History interface {
	History(ctx context.Context, nodes []ais.NodeID, span time.Duration) PerformanceHistory
}

// PerformanceHistory is the recent request rates of the cluster.
type PerformanceHistory struct {
	IntervalSeconds int                 `json:"interval_seconds"`
	Samples         []PerformanceSample `json:"samples"` // oldest first
	Missing         []string            `json:"missing"` // the nodes that gave no history
}

// PerformanceSample has the rates per second of one interval. It counts the same requests as NodeCounters.
type PerformanceSample struct {
	Time          time.Time `json:"time"` // the end of the interval
	Requests      float64   `json:"requests"`
	ServerErrors  float64   `json:"server_errors"`
	ReceivedBytes float64   `json:"received_bytes"`
	SentBytes     float64   `json:"sent_bytes"`
	MedianSeconds float64   `json:"median_seconds,omitempty"` // absent if no request finished
	P99Seconds    float64   `json:"p99_seconds,omitempty"`
}

func (h *Handler) getHistory(w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "seconds")
	if err != nil {
		return err
	}
	span := HistoryMax
	if text := query.Get("seconds"); text != "" {
		n, err := strconv.Atoi(text)
		if most := int(HistoryMax.Seconds()); err != nil || n < 1 || n > most {
			return ais.Errorf(ais.Invalid, "seconds=%.40q: use 1 to %d", text, most)
		}
		span = time.Duration(n) * time.Second
	}
	if h.config.History == nil {
		return noRoute(r.Method, r.URL.Path)
	}
	present, absent := h.presentNodes()
	ctx, cancel := context.WithTimeout(r.Context(), askMax)
	defer cancel()
	out := h.config.History.History(ctx, present, span)
	out.Missing = append(absent, out.Missing...)
	return answer(w, http.StatusOK, out)
}
