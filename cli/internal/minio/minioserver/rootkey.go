package minioserver

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/userinput"
)

// DockerSecrets is where a container has the files of its secrets.
const DockerSecrets = "/run/secrets"

// rootVariables are the pairs that set the root key. The first complete one counts.
var rootVariables = [...][2]string{
	{"MINIO_ROOT_USER", "MINIO_ROOT_PASSWORD"},
	{"MINIO_ACCESS_KEY", "MINIO_SECRET_KEY"},
	{"AIS_ROOT_ACCESS_KEY", "AIS_ROOT_SECRET_KEY"},
}

// RootKey is the root key of an environment. It is zero if there is none.
type RootKey struct {
	User, Password string
	Variables      [2]string // that have set them
}

// ReadRootKey returns the root key that a server would get from the same variables, or none if no pair is complete.
// secrets is as in Input.
func ReadRootKey(getenv func(string) string, secrets string) (RootKey, error) {
	environ := []string{"MINIO_CONFIG_ENV_FILE=" + getenv("MINIO_CONFIG_ENV_FILE")}
	for _, pair := range rootVariables {
		for _, name := range []string{pair[0], pair[1], pair[0] + "_FILE", pair[1] + "_FILE"} {
			environ = append(environ, name+"="+getenv(name))
		}
	}
	env, err := readEnvironment(environ, secrets)
	if err != nil {
		return RootKey{}, err
	}
	key, _ := env.rootKey() // half a pair is no key
	return key, nil
}

// rootKey fails if it finds only half of a pair.
func (e *environment) rootKey() (_ RootKey, incomplete error) {
	for _, pair := range rootVariables {
		user, password := userinput.Variable(e.values[pair[0]]), userinput.Variable(e.values[pair[1]])
		switch {
		case user != "" && password != "":
			e.take(pair[0])
			e.take(pair[1])
			return RootKey{User: user, Password: password, Variables: pair}, nil
		case user+password != "" && incomplete == nil:
			incomplete = ais.Errorf(ais.Invalid, "only one of %s and %s is set: set both, because there is no default", pair[0], pair[1])
		}
	}
	return RootKey{}, incomplete
}
