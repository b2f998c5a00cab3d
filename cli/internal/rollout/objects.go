package rollout

// statefulSet and pod have those fields of the Kubernetes objects that a rollout reads.
type statefulSet struct {
	Metadata metadata
	Spec     struct {
		Replicas int
		Selector struct{ MatchLabels map[string]string }
	}
	Status struct {
		ObservedGeneration int64
		UpdateRevision     string
		AvailableReplicas  int // ready for at least minReadySeconds
	}
}

type pod struct {
	Metadata metadata
	Status   struct {
		Conditions        []struct{ Type, Status string }
		ContainerStatuses []struct {
			Name  string
			State struct{ Running *struct{} }
		}
	}
}

type metadata struct {
	Name              string
	UID               string
	ResourceVersion   string
	Generation        int64
	DeletionTimestamp string
	Labels            map[string]string
}

// nodeContainer is the chart's name for the container that runs the node.
const nodeContainer = "ais"

func (p *pod) revision() string { return p.Metadata.Labels["controller-revision-hash"] }

func (p *pod) terminating() bool { return p.Metadata.DeletionTimestamp != "" }

func (p *pod) ready() bool {
	for _, c := range p.Status.Conditions {
		if c.Type == "Ready" {
			return c.Status == "True" && !p.terminating()
		}
	}
	return false
}

// running reports whether the node's process exists. It may vote and serve replicas without being ready.
func (p *pod) running() bool {
	for _, c := range p.Status.ContainerStatuses {
		if c.Name == nodeContainer && c.State.Running != nil {
			return true
		}
	}
	return p.ready()
}
