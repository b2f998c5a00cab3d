openapi: 3.0.3
info:
  title: ais REST API
  version: "1"
  license: {name: Apache-2.0, url: "https://www.apache.org/licenses/LICENSE-2.0"}
  description: |
    Objects, buckets, configuration and state of an ais cluster. It lives under /v1 on the port on
    which S3 is spoken at /; both show the same buckets and objects.

    Requests are signed by AWS Signature Version 4 with an access key (service `s3`, the region of
    `s3.region`), or carry a bearer token made by POST /v1/tokens. Sizes are bytes, times RFC 3339 in
    UTC. A field or query parameter that the server does not know is an error.
servers:
  - url: /
security:
  - signature: []
  - token: []
tags:
  - {name: objects}
  - {name: buckets}
  - {name: cluster}
  - {name: jobs}
  - {name: users}
paths:
  /v1/buckets:
    get:
      tags: [buckets]
      operationId: listBuckets
      summary: List buckets in name order
      parameters:
        - {$ref: "#/components/parameters/after"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page of buckets.
          content: {application/json: {schema: {$ref: "#/components/schemas/BucketPage"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [buckets]
      operationId: createBucket
      summary: Make a bucket
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/BucketCreate"}}}
      responses:
        "201":
          description: The bucket.
          headers:
            Location: {description: Path of the bucket., schema: {type: string}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Bucket"}}}
        "409": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
    get:
      tags: [buckets]
      operationId: getBucket
      summary: Show a bucket
      responses:
        "200":
          description: The bucket.
          content: {application/json: {schema: {$ref: "#/components/schemas/Bucket"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
    patch:
      tags: [buckets]
      operationId: changeBucket
      summary: Change properties of a bucket
      description: Properties that are not named stay as they are.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/BucketChange"}}}
      responses:
        "200":
          description: The bucket as it is now.
          content: {application/json: {schema: {$ref: "#/components/schemas/Bucket"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [buckets]
      operationId: deleteBucket
      summary: Destroy a bucket
      description: |
        A bucket that is not empty is refused (409), unless force=true has all its objects, versions and
        open uploads deleted first. That takes as long as it takes; if it is interrupted, part of the
        objects is gone and the bucket is still there.
      parameters:
        - name: force
          in: query
          description: Delete what is in the bucket first.
          schema: {type: boolean, default: false}
      responses:
        "204": {description: The bucket is gone.}
        "404": {$ref: "#/components/responses/Error"}
        "409": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/objects:
    get:
      tags: [objects]
      operationId: listObjects
      summary: List objects in order of the bytes of their names
      parameters:
        - {$ref: "#/components/parameters/bucket"}
        - name: prefix
          in: query
          description: Only names that begin with it.
          schema: {type: string}
        - name: delimiter
          in: query
          description: Names that go on behind it, after the prefix, are shown once, cut behind it, among the prefixes.
          schema: {type: string}
        - {$ref: "#/components/parameters/after"}
        - {$ref: "#/components/parameters/limit"}
        - name: versions
          in: query
          description: List all versions and delete markers, the newest of a name first.
          schema: {type: boolean, default: false}
        - name: after_version
          in: query
          description: With versions and after, go on behind this version of that name.
          schema: {type: string}
      responses:
        "200":
          description: A page of objects and prefixes.
          content: {application/json: {schema: {$ref: "#/components/schemas/ObjectPage"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/objects/{bucket}/{name}:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
      - name: name
        in: path
        required: true
        description: |
          Name of the object: UTF-8 of 1 to 1,024 bytes, percent-encoded. Slashes may stand as they are;
          nothing is merged or resolved, so `a//b` and `../x` are names like others.
        schema: {type: string, minLength: 1}
      - name: redirect
        in: query
        description: false keeps a node that does not hold the object from answering with a redirect to the one that does.
        schema: {type: boolean, default: true}
    get:
      tags: [objects]
      operationId: getObject
      summary: Read an object
      parameters:
        - {$ref: "#/components/parameters/version"}
        - name: Range
          in: header
          description: One range of bytes, such as `bytes=0-99`; anything else is answered by the whole object.
          schema: {type: string}
        - {$ref: "#/components/parameters/ifMatch"}
        - {$ref: "#/components/parameters/ifNoneMatch"}
        - {$ref: "#/components/parameters/ifModifiedSince"}
        - {$ref: "#/components/parameters/ifUnmodifiedSince"}
      responses:
        "200":
          description: The object.
          headers: &objectHeaders
            ETag: {description: MD5 of the bytes in quotes; of a multipart object as S3 has it., schema: {type: string}}
            Last-Modified: {description: When it was stored., schema: {type: string}}
            X-Ais-Version: {description: Version id; absent for the only version of an unversioned object., schema: {type: string}}
          content: &anyBytes
            "*/*": {schema: {type: string, format: binary}}
        "206":
          description: The range.
          headers:
            <<: *objectHeaders
            Content-Range: {description: What part this is., required: true, schema: {type: string}}
          content: *anyBytes
        "304": {description: The client's copy is good.}
        "404": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        "416": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
    head:
      tags: [objects]
      operationId: headObject
      summary: Show what is known of an object
      parameters:
        - {$ref: "#/components/parameters/version"}
        - {$ref: "#/components/parameters/ifMatch"}
        - {$ref: "#/components/parameters/ifNoneMatch"}
        - {$ref: "#/components/parameters/ifModifiedSince"}
        - {$ref: "#/components/parameters/ifUnmodifiedSince"}
      responses:
        "200": {description: The headers of GET., headers: *objectHeaders}
        "206": {description: The headers of GET for a range., headers: *objectHeaders}
        "304": {description: The client's copy is good.}
        default: {description: An error; its kind is in the status alone.}
    put:
      tags: [objects]
      operationId: putObject
      summary: Store an object
      description: |
        The body is the object, up to 5 TiB, with Content-Length or chunked. It is visible at once and
        whole, or not at all. A reply of 5xx means that the outcome is not known; after 4xx nothing was
        stored. Send `Expect: 100-continue` to hear of a refusal before sending a large body.
      parameters:
        - name: Content-MD5
          in: header
          description: base64 of the MD5 of the body, which is then compared.
          schema: {type: string}
        - name: X-Ais-Meta-*
          in: header
          description: User metadata, up to 2 KiB; given back by GET and HEAD.
          schema: {type: string}
        - {$ref: "#/components/parameters/ifMatch"}
        - {$ref: "#/components/parameters/ifNoneMatch"}
        - {$ref: "#/components/parameters/ifUnmodifiedSince"}
      requestBody:
        required: true
        description: |
          The bytes. Content-Type, Cache-Control, Content-Disposition, Content-Encoding,
          Content-Language and Expires are kept with the object.
        content: *anyBytes
      responses:
        "200":
          description: What was stored.
          headers:
            ETag: {description: MD5 of the bytes in quotes., required: true, schema: {type: string}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Object"}}}
        "404": {$ref: "#/components/responses/Error"}
        "411": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "507": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [objects]
      operationId: deleteObject
      summary: Delete an object
      description: Deleting what is not there is no error.
      parameters:
        - {$ref: "#/components/parameters/version"}
        - {$ref: "#/components/parameters/ifMatch"}
        - {$ref: "#/components/parameters/ifUnmodifiedSince"}
      responses:
        "204": {description: It is gone.}
        "404": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster:
    get:
      tags: [cluster]
      operationId: getCluster
      summary: Show the state of the cluster, its nodes and their disks
      responses:
        "200":
          description: The state.
          content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/map:
    get:
      tags: [cluster]
      operationId: getMap
      summary: Show the cluster map that a node goes by
      parameters:
        - name: node
          in: query
          description: Id of a node, which is then asked for its map; without it, the node that answers.
          schema: {type: string}
      responses:
        "200":
          description: The map.
          content: {application/json: {schema: {$ref: "#/components/schemas/Map"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/audit:
    get:
      tags: [cluster]
      operationId: auditCluster
      summary: Prove where everything lies
      description: |
        Asks every target what it holds, under one version of the map (it begins again if that changes), and
        holds it to the map: the newest map is settled; of every slot all targets of its group, and nobody
        else, hold the same; nothing that was given up is still there; every mountpath serves. Root keys only.
      parameters:
        - name: deep
          in: query
          description: Every target reads and verifies every record, too. That takes as long as it takes.
          schema: {type: boolean, default: false}
      responses:
        "200":
          description: What was found. A cluster with findings other than remarks is not proven.
          content: {application/json: {schema: {$ref: "#/components/schemas/Audit"}}}
        "403": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/export:
    get:
      tags: [cluster]
      operationId: exportCluster
      summary: Save the control state
      description: |
        Map, buckets, keys, configuration, the register of jobs and the cluster's secrets, as the node
        that answers has them: what `ais cluster force-new --snapshot` starts from. Root keys only.
        Keep it as you would keep the keys themselves.
      responses:
        "200":
          description: The state.
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        "403": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/force-new:
    post:
      tags: [cluster]
      operationId: forceNew
      summary: Start a new generation from this node
      description: |
        For the survivor of a lost majority: this node alone votes from now on, and everything of the
        old generation is refused. What only the lost nodes knew of the control state is lost. The reply
        says that it was begun: the node then starts anew, and serves in the new generation after a full
        lease. Refused (412) while a primary is known. Root keys only.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ForceNew"}}}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        "403": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/new-key:
    post:
      tags: [cluster]
      operationId: newKey
      summary: Encrypt new objects under a new root key
      description: |
        The keys of objects that are encrypted from now on (SSE-S3, SSE-KMS) are sealed by a new root key. Objects that there
        are keep the key that they have, and stay readable. Root keys only.
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        "403": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/nodes/{node}/maintenance:
    parameters:
      - {$ref: "#/components/parameters/node"}
    post:
      tags: [cluster]
      operationId: maintainNode
      summary: Plan a node down
      description: |
        It gets no lease any more and its slots are served by others, but its data counts on: nothing
        moves. Root keys only; refused (412) for the last target that is alive, and unless it is forced, if data that
        is readable now would be unreadable while the node is off.
      parameters:
        - name: force
          in: query
          description: Accept that data is unreadable while the node is off.
          schema: {type: boolean, default: false}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/nodes/{node}/activate:
    parameters:
      - {$ref: "#/components/parameters/node"}
    post:
      tags: [cluster]
      operationId: activateNode
      summary: Take back maintenance or decommission
      description: |
        The node serves again as soon as it renews its lease. Root keys only.
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/nodes/{node}/decommission:
    parameters:
      - {$ref: "#/components/parameters/node"}
    post:
      tags: [cluster]
      operationId: decommissionNode
      summary: Plan a node out
      description: |
        It is dealt no slots any more; what it holds can be read until it has moved to others, and then the
        node leaves the map. Root keys only; refused (412) for the last target that is alive, and unless it is
        forced, if fewer targets would be left than some bucket has copies, or what it holds would not fit on them.
      parameters:
        - name: force
          in: query
          description: Whether to do it all the same.
          schema: {type: boolean, default: false}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/nodes/{node}/primary:
    parameters:
      - {$ref: "#/components/parameters/node"}
    post:
      tags: [cluster]
      operationId: makePrimary
      summary: Make a node the primary
      description: |
        The primary hands its term over to this node, which must be an alive proxy with a vote. Root keys only.
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/nodes/{node}/forget:
    parameters:
      - {$ref: "#/components/parameters/node"}
    post:
      tags: [cluster]
      operationId: forgetNode
      summary: Take a node out of the map for ever
      description: |
        Only a node that is out or decommissioned. Refused (412) as long as it may hold objects that no
        other node has, unless forced. Root keys only.
      parameters:
        - name: force
          in: query
          description: |
            What the node holds counts as lost: nobody waits for it any more. The node must serve nothing,
            which is a node that is down, out, or planned to be so and without a lease. Of a mountpath: though
            what it held may be nowhere else.
          schema: {type: boolean, default: false}
        - name: mountpath
          in: query
          description: |
            The directory or id of a disk of the node that is lost or disabled: it alone is forgotten, and not the
            node. What it held that no other disk or node has is lost then.
          schema: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/nodes/{node}/moves:
    get:
      tags: [cluster]
      operationId: planDecommission
      summary: Say what would move if the node were decommissioned
      parameters:
        - {$ref: "#/components/parameters/node"}
      responses:
        "200":
          description: What would move.
          content: {application/json: {schema: {$ref: "#/components/schemas/MovePlan"}}}
        "404": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/nodes/{node}/losses:
    get:
      tags: [cluster]
      operationId: showLosses
      summary: Say what may be lost for ever if the node is forgotten
      description: |
        The slots that the node held under some map since the one that is settled, while of the others that
        held them then none is alive.
      parameters:
        - {$ref: "#/components/parameters/node"}
      responses:
        "200":
          description: What may be lost.
          content: {application/json: {schema: {$ref: "#/components/schemas/Losses"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/config:
    get:
      tags: [cluster]
      operationId: getConfig
      summary: Show all configuration keys
      responses:
        "200":
          description: Every key with its value, default and meaning.
          content: {application/json: {schema: {$ref: "#/components/schemas/Settings"}}}
        default: {$ref: "#/components/responses/Error"}
    patch:
      tags: [cluster]
      operationId: changeConfig
      summary: Set configuration keys
      description: All or none of the values are set; null takes a key back to its default. Root keys only.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/SettingsChange"}}}
      responses:
        "200":
          description: Every key as it is now.
          content: {application/json: {schema: {$ref: "#/components/schemas/Settings"}}}
        "403": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/nodes/{node}/config:
    parameters:
      - {$ref: "#/components/parameters/node"}
    get:
      tags: [cluster]
      operationId: getNodeConfig
      summary: Show all configuration keys with the values that hold on a node
      responses:
        "200":
          description: Every key; what is set on the node counts over what is set for the cluster.
          content: {application/json: {schema: {$ref: "#/components/schemas/Settings"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
    patch:
      tags: [cluster]
      operationId: changeNodeConfig
      summary: Set configuration keys of a node
      description: |
        All or none of the values are set; null takes a key back to the cluster's value. Keys of scope
        `cluster` are refused. Root keys only.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/SettingsChange"}}}
      responses:
        "200":
          description: Every key as it is now.
          content: {application/json: {schema: {$ref: "#/components/schemas/Settings"}}}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/nodes/{node}/mountpaths:
    get:
      tags: [cluster]
      operationId: getMountpaths
      summary: Show the disks of a node
      parameters:
        - {$ref: "#/components/parameters/node"}
      responses:
        "200":
          description: The disks.
          content: {application/json: {schema: {$ref: "#/components/schemas/Mountpaths"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/nodes/{node}/mountpaths/{verb}:
    post:
      tags: [cluster]
      operationId: changeMountpath
      summary: Attach, detach, disable or enable a disk of a node
      description: |
        `attach` takes a new directory into use. `detach` and `disable` have everything move away first, and end when
        nothing lies there any more: look at the state. They are refused (412) for the last disk that serves, and `detach`
        without `force` also if a bucket would then survive no disk failure. `enable`
        takes a disk that was disabled or lost into service again. Any node may be asked. Root keys only.
      parameters:
        - {$ref: "#/components/parameters/node"}
        - name: verb
          in: path
          required: true
          schema: {type: string, enum: [attach, detach, disable, enable]}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/MountpathChange"}}}
      responses:
        "200":
          description: The disks of the node as they are now.
          content: {application/json: {schema: {$ref: "#/components/schemas/Mountpaths"}}}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/xactions:
    get:
      tags: [jobs]
      operationId: listXactions
      summary: List the jobs of the cluster's register
      description: All that are not finished, and those that finished last, in the order of creation.
      parameters:
        - name: kind
          in: query
          description: Only jobs of this kind.
          schema: {type: string}
        - name: state
          in: query
          description: Only jobs in this state; `active` are those that are not finished, or finished within rebalance.quiescent.
          schema: {type: string, enum: [active, pending, assigned, running, completed, failed, aborted, stuck, duplicate]}
        - name: node
          in: query
          description: Only jobs that this node runs, has a part in, or is the object of.
          schema: {type: string}
        - name: candidates
          in: query
          description: Also the work that was found and that no job does yet. The primary is asked.
          schema: {type: boolean, default: false}
      responses:
        "200":
          description: The jobs.
          content: {application/json: {schema: {$ref: "#/components/schemas/Xactions"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [jobs]
      operationId: startXaction
      summary: Start a job, or say what it would do
      description: |
        `/v1/xactions/kinds` says what can be started, and with what. `rebalance` begins a version of the map with
        the placement of the newest: every target says anew that it is whole, and fills what it lacks; one that
        runs goes on as the new one. It runs even if `rebalance.enabled` is false. A job that does the same as one that is not finished, or that ended a few
        seconds before, becomes a `duplicate` of it. Root keys only.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/XactionStart"}}}
      responses:
        "200":
          description: Of a dry run, what would move; of a key that was used before, its job.
          content: {application/json: {schema: {oneOf: [{$ref: "#/components/schemas/MovePlan"}, {$ref: "#/components/schemas/Xaction"}]}}}
        "201":
          description: The job.
          content: {application/json: {schema: {$ref: "#/components/schemas/Xaction"}}}
        "403": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/xactions/kinds:
    get:
      tags: [jobs]
      operationId: listXactionKinds
      summary: List the kinds of jobs
      responses:
        "200":
          description: The kinds, by name.
          content: {application/json: {schema: {$ref: "#/components/schemas/XactionKinds"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/xactions/{id}:
    get:
      tags: [jobs]
      operationId: getXaction
      summary: Show a job
      parameters:
        - name: id
          in: path
          required: true
          schema: {type: string}
      responses:
        "200":
          description: The job.
          content: {application/json: {schema: {$ref: "#/components/schemas/Xaction"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/xactions/{id}/stop:
    post:
      tags: [jobs]
      operationId: stopXaction
      summary: End a job
      description: |
        What a rebalance has not moved is read from where it was; the next one goes on. That the job was
        stopped before is no error. Root keys only.
      parameters:
        - name: id
          in: path
          required: true
          schema: {type: string}
      responses:
        "200":
          description: The job.
          content: {application/json: {schema: {$ref: "#/components/schemas/Xaction"}}}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/xactions/{id}/events:
    get:
      tags: [jobs]
      operationId: watchXaction
      summary: Follow a job until it ends
      description: |
        Server-sent events: `progress` whenever the job has moved on, `end` as the last; the data of both is
        an Xaction. `error` is the last where the job cannot be told any more; its data is an ErrorReply. A
        stream that ends otherwise was cut: ask again.
      parameters:
        - name: id
          in: path
          required: true
          schema: {type: string}
      responses:
        "200":
          description: The events.
          content: {text/event-stream: {schema: {type: string}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/join:
    post:
      tags: [cluster]
      operationId: join
      summary: Take a message of the handshake by which a machine becomes a node
      description: |
        Between nodes only, on the way to their certificates. Both sides prove that they know the
        cluster's secret, so the request carries no access key.
      security: []
      requestBody:
        required: true
        description: A message of the handshake, 64 KiB at most.
        content: {"*/*": {schema: {type: string, format: binary}}}
      responses:
        "200":
          description: The next message.
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        "413": {$ref: "#/components/responses/Error"}
        default:
          description: A refusal.
          content:
            application/octet-stream: {schema: {type: string, format: binary}}
            application/json: {schema: {$ref: "#/components/schemas/ErrorReply"}}
  /v1/tokens:
    post:
      tags: [cluster]
      operationId: createToken
      summary: Make a bearer token of the access key that signs this request
      description: A token is not made with a token.
      requestBody:
        required: false
        content: {application/json: {schema: {$ref: "#/components/schemas/TokenRequest"}}}
      responses:
        "201":
          description: "The token, to be sent as `Authorization: Bearer TOKEN`."
          content: {application/json: {schema: {$ref: "#/components/schemas/Token"}}}
        "403": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/users:
    get:
      tags: [users]
      operationId: listUsers
      summary: List users by name
      description: For root keys, as all of users, groups, keys and policies.
      responses:
        "200":
          description: All users.
          content: {application/json: {schema: {$ref: "#/components/schemas/UserList"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [users]
      operationId: createUser
      summary: Make a user with a first access key
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/UserCreate"}}}
      responses:
        "201":
          description: The user, and the only time that the secret of its key is shown.
          headers:
            Location: {description: Path of the user., schema: {type: string}}
          content: {application/json: {schema: {$ref: "#/components/schemas/UserCreated"}}}
        "409": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/users/{user}:
    parameters:
      - {name: user, in: path, required: true, schema: {type: string}}
    get:
      tags: [users]
      operationId: getUser
      summary: Show a user
      responses:
        "200":
          description: The user.
          content: {application/json: {schema: {$ref: "#/components/schemas/User"}}}
        default: {$ref: "#/components/responses/Error"}
    patch:
      tags: [users]
      operationId: changeUser
      summary: Change a user
      description: Of `root` the id, display name and email address can be changed, and nothing else.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/UserChange"}}}
      responses:
        "200":
          description: The user as it now is.
          content: {application/json: {schema: {$ref: "#/components/schemas/User"}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [users]
      operationId: deleteUser
      summary: Remove a user with its access keys
      description: What it owns belongs to root from then on.
      responses:
        "204": {description: It is gone.}
        default: {$ref: "#/components/responses/Error"}
  /v1/groups:
    get:
      tags: [users]
      operationId: listGroups
      summary: List groups by name
      responses:
        "200":
          description: All groups.
          content: {application/json: {schema: {$ref: "#/components/schemas/GroupList"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/groups/{group}:
    parameters:
      - {name: group, in: path, required: true, schema: {type: string}}
    put:
      tags: [users]
      operationId: putGroup
      summary: Make a group, or give it other policies
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/GroupChange"}}}
      responses:
        "200":
          description: The group.
          content: {application/json: {schema: {$ref: "#/components/schemas/Group"}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [users]
      operationId: deleteGroup
      summary: Remove a group that has no members
      responses:
        "204": {description: It is gone.}
        default: {$ref: "#/components/responses/Error"}
  /v1/keys:
    get:
      tags: [users]
      operationId: listKeys
      summary: List access keys
      parameters:
        - {name: user, in: query, description: Only those of this user., schema: {type: string}}
      responses:
        "200":
          description: The keys, without their secrets.
          content: {application/json: {schema: {$ref: "#/components/schemas/AccessKeyList"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [users]
      operationId: createKey
      summary: Make another access key of a user
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/AccessKeyCreate"}}}
      responses:
        "201":
          description: The key, and the only time that its secret is shown.
          content: {application/json: {schema: {$ref: "#/components/schemas/AccessKey"}}}
        "409": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/keys/{key}:
    parameters:
      - {name: key, in: path, required: true, schema: {type: string}}
    patch:
      tags: [users]
      operationId: changeKey
      summary: Switch an access key off or on
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/AccessKeyChange"}}}
      responses:
        "200":
          description: The key.
          content: {application/json: {schema: {$ref: "#/components/schemas/AccessKey"}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [users]
      operationId: deleteKey
      summary: Remove an access key
      responses:
        "204": {description: It is gone.}
        default: {$ref: "#/components/responses/Error"}
  /v1/policies:
    get:
      tags: [users]
      operationId: listPolicies
      summary: List the policies that users and groups may have
      responses:
        "200":
          description: All policies.
          content: {application/json: {schema: {$ref: "#/components/schemas/PolicyList"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/policies/{policy}:
    parameters:
      - {name: policy, in: path, required: true, schema: {type: string}}
    get:
      tags: [users]
      operationId: getPolicy
      summary: Show a policy
      responses:
        "200":
          description: The policy.
          content: {application/json: {schema: {$ref: "#/components/schemas/PolicyDocument"}}}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [users]
      operationId: putPolicy
      summary: Make or replace a policy
      requestBody:
        required: true
        description: The document, in the policy language of AWS, without principals.
        content: {application/json: {schema: {type: object}}}
      responses:
        "200":
          description: The policy.
          content: {application/json: {schema: {$ref: "#/components/schemas/PolicyDocument"}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [users]
      operationId: deletePolicy
      summary: Remove a policy that nobody has
      responses:
        "204": {description: It is gone.}
        default: {$ref: "#/components/responses/Error"}
  /v1/openapi.yaml:
    get:
      tags: [cluster]
      operationId: getDocument
      summary: This document
      security: []
      responses:
        "200":
          description: The document.
          content: {application/yaml: {schema: {type: string}}}
components:
  securitySchemes:
    signature:
      type: apiKey
      in: header
      name: Authorization
      description: "AWS Signature Version 4: `curl --aws-sigv4 aws:amz:us-east-1:s3 --user KEY:SECRET`. Presigned URLs are taken too."
    token:
      type: http
      scheme: bearer
  parameters:
    node:
      name: node
      in: path
      required: true
      description: Id of a node, 16 hexadecimal digits.
      schema: {type: string}
    bucket:
      name: bucket
      in: path
      required: true
      description: Name of a bucket.
      schema: {type: string}
    after:
      name: after
      in: query
      description: Only what comes behind it; the `next` of the page before. A prefix of the page before skips all under it.
      schema: {type: string}
    limit:
      name: limit
      in: query
      description: Entries of the page, at most.
      schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}
    version:
      name: version
      in: query
      description: Version id; without it the current version.
      schema: {type: string}
    ifMatch:
      name: If-Match
      in: header
      description: Only if the object has one of these tags; `*` only if it exists.
      schema: {type: string}
    ifNoneMatch:
      name: If-None-Match
      in: header
      description: Only if the object has none of these tags; `*` only if it does not exist.
      schema: {type: string}
    ifModifiedSince:
      name: If-Modified-Since
      in: header
      description: Only if it was modified after this time.
      schema: {type: string}
    ifUnmodifiedSince:
      name: If-Unmodified-Since
      in: header
      description: Only if it was not modified after this time.
      schema: {type: string}
  responses:
    Changed:
      description: It is done.
      content: {application/json: {schema: {$ref: "#/components/schemas/Changed"}}}
    Error:
      description: |
        An error. With 503 comes Retry-After; 401 asks for credentials.
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorReply"}}}
  schemas:
    User:
      type: object
      additionalProperties: false
      required: [name, id, display_name, arn, groups, policies, keys]
      properties:
        name: {type: string}
        id: {type: string, description: "Canonical id: what owners of buckets and objects, and grantees, are named by."}
        display_name: {type: string}
        email: {type: string}
        arn: {type: string, description: Its name in policies.}
        groups: {type: array, items: {type: string}}
        policies: {type: array, items: {type: string}, description: Names of policies that are attached.}
        inline: {type: object, additionalProperties: {type: object}, description: Policies of its own by name.}
        keys: {type: array, items: {type: string}, description: Its access keys.}
        created: {type: string, format: date-time}
    UserCreate:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {type: string}
        id: {type: string, description: One is drawn if none is given.}
        display_name: {type: string, description: The name if none is given.}
        email: {type: string}
        policies: {type: array, items: {type: string}, description: "`ownbuckets` if none is given: it makes buckets and may do everything with those."}
        groups: {type: array, items: {type: string}}
        access_key: {type: string, description: Drawn with its secret if none is given.}
        secret_key: {type: string}
    UserCreated:
      type: object
      additionalProperties: false
      required: [name, id, display_name, arn, groups, policies, keys, access_key, secret_key]
      properties:
        name: {type: string}
        id: {type: string, description: "Canonical id: what owners of buckets and objects, and grantees, are named by."}
        display_name: {type: string}
        email: {type: string}
        arn: {type: string, description: Its name in policies.}
        groups: {type: array, items: {type: string}}
        policies: {type: array, items: {type: string}, description: Names of policies that are attached.}
        inline: {type: object, additionalProperties: {type: object}, description: Policies of its own by name.}
        keys: {type: array, items: {type: string}, description: Its access keys.}
        created: {type: string, format: date-time}
        access_key: {type: string}
        secret_key: {type: string}
    UserChange:
      type: object
      additionalProperties: false
      properties:
        id: {type: string, description: Of root alone.}
        display_name: {type: string}
        email: {type: string}
        groups: {type: array, items: {type: string}}
        policies: {type: array, items: {type: string}}
        inline: {type: object, additionalProperties: {type: object, nullable: true}, description: Policies of its own to set; null removes one.}
    UserList:
      type: object
      additionalProperties: false
      required: [users]
      properties:
        users: {type: array, items: {$ref: "#/components/schemas/User"}}
    Group:
      type: object
      additionalProperties: false
      required: [name, policies, members]
      properties:
        name: {type: string}
        policies: {type: array, items: {type: string}}
        members: {type: array, items: {type: string}}
    GroupChange:
      type: object
      additionalProperties: false
      properties:
        policies: {type: array, nullable: true, items: {type: string}}
    GroupList:
      type: object
      additionalProperties: false
      required: [groups]
      properties:
        groups: {type: array, items: {$ref: "#/components/schemas/Group"}}
    AccessKey:
      type: object
      additionalProperties: false
      required: [access_key, user, disabled, created]
      properties:
        access_key: {type: string}
        secret_key: {type: string, description: Shown only when the key is made.}
        user: {type: string}
        disabled: {type: boolean}
        created: {type: string, format: date-time}
    AccessKeyCreate:
      type: object
      additionalProperties: false
      required: [user]
      properties:
        user: {type: string}
        access_key: {type: string, description: Drawn with its secret if none is given.}
        secret_key: {type: string}
    AccessKeyChange:
      type: object
      additionalProperties: false
      required: [disabled]
      properties:
        disabled: {type: boolean}
    AccessKeyList:
      type: object
      additionalProperties: false
      required: [keys]
      properties:
        keys: {type: array, items: {$ref: "#/components/schemas/AccessKey"}}
    PolicyDocument:
      type: object
      additionalProperties: false
      required: [name, document, canned]
      properties:
        name: {type: string}
        document: {type: object, description: In the policy language of AWS.}
        canned: {type: boolean, description: Every cluster has it; nobody changes it.}
    PolicyList:
      type: object
      additionalProperties: false
      required: [policies]
      properties:
        policies: {type: array, items: {$ref: "#/components/schemas/PolicyDocument"}}
    Bucket:
      type: object
      additionalProperties: false
      required: [id, name, created, owner, policy, versioning, min_copies]
      properties:
        id: {type: string, description: Never used twice; a bucket made anew under an old name has another.}
        name: {type: string}
        created: {type: string, format: date-time}
        owner: {type: string, description: Canonical id of the user that it belongs to.}
        policy: {type: string, description: "In force: its own or the cluster's default.", example: "copies=2"}
        versioning: {type: string, enum: ["off", enabled, suspended]}
        object_lock: {type: string, description: "`enabled`, or the retention that new versions get; absent where versions cannot be locked.", example: "governance 30 days"}
        min_copies: {type: integer, description: Copies that must be alive for writes; 0 is what the policy implies.}
        region: {type: string}
        converting: {type: boolean, description: Stored objects do not follow a changed policy yet.}
        tolerance: {$ref: "#/components/schemas/Tolerance"}
    BucketCreate:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {type: string, description: 3 to 63 characters of a-z 0-9 - and .}
        policy: {type: string, description: "`copies=N`, `ec=K+M`, or `ec=K+M,copies=N` where new objects have more than M+1 copies; empty is the cluster's default."}
        min_copies: {type: integer, minimum: 0, maximum: 16}
    Tolerance:
      description: >-
        How many nodes, or else how many disks, may fail now without making any of a bucket unreadable. An operation
        that lowers it states the cost in Ais-Warning response headers.
      type: object
      additionalProperties: false
      required: [nodes, disks, promised_nodes, promised_disks]
      properties:
        nodes: {type: integer}
        disks: {type: integer}
        promised_nodes: {type: integer}
        promised_disks: {type: integer}
        unreadable_slots: {type: integer}
        unreadable_sets: {type: integer}
        unreadable_objects: {type: integer}
    BucketTolerance:
      type: object
      additionalProperties: false
      required: [bucket, policy, tolerance]
      properties:
        bucket: {type: string}
        policy: {type: string}
        tolerance: {$ref: "#/components/schemas/Tolerance"}
    BucketChange:
      type: object
      additionalProperties: false
      properties:
        name: {type: string, description: The bucket's new name; its objects stay where they are.}
        policy: {type: string, description: "`copies=N`, `ec=K+M`, or `ec=K+M,copies=N` where new objects have more than M+1 copies; empty goes back to the cluster's default."}
        min_copies: {type: integer, minimum: 0, maximum: 16}
        versioning: {type: string, enum: [enabled, suspended]}
        object_lock: {type: string, description: "`enabled`, or a mode and a time: `governance 30 days`, `compliance 2 years`. Needs versioning, and stays for good."}
        force: {type: boolean, description: Allows a policy without redundancy.}
    BucketPage:
      type: object
      additionalProperties: false
      required: [buckets]
      properties:
        buckets: {type: array, items: {$ref: "#/components/schemas/Bucket"}}
        next: {type: string, description: Set where there are more buckets.}
    Object:
      type: object
      additionalProperties: false
      required: [name, size, etag, modified]
      properties:
        name: {type: string}
        size: {type: integer, format: int64}
        etag: {type: string, description: Without quotes.}
        modified: {type: string, format: date-time}
        version: {type: string}
        latest: {type: boolean, description: "In a list of versions: the newest of its name."}
        deleted: {type: boolean, description: "In a list of versions: a delete marker."}
    ObjectPage:
      type: object
      additionalProperties: false
      required: [objects, prefixes]
      properties:
        objects: {type: array, items: {$ref: "#/components/schemas/Object"}}
        prefixes: {type: array, items: {type: string}}
        next: {type: string, description: Set where there is more.}
        next_version: {type: string, description: "In a list of versions, with next: go on behind this one."}
    Cluster:
      type: object
      description: The cluster as the node that answers sees it.
      additionalProperties: false
      required: [id, state, version, primary, term, map, nodes, notes]
      properties:
        id: {type: string}
        state: {type: string, enum: [ok, degraded], description: Degraded where a node or part of one is out of service.}
        version: {type: string, description: Of the program of the node that answers.}
        primary: {type: string, description: Id of the primary; empty where none answers.}
        term:
          type: object
          additionalProperties: false
          required: [number, state]
          properties:
            number: {type: integer, format: int64}
            state:
              type: string
              enum: [idle, elected, barrier, fencing, serving, stopping, unknown]
              description: The cluster takes changes while it is serving; unknown where no primary answers.
        map: {$ref: "#/components/schemas/MapSummary"}
        rebalance:
          type: object
          description: The one that runs, or ran last; absent where the register has none.
          additionalProperties: false
          required: [id, state, percent, lacking]
          properties:
            id: {type: string, example: g12}
            state: {$ref: "#/components/schemas/XactionState"}
            percent: {type: integer, format: int64, description: Of the slots that targets lacked.}
            lacking: {type: integer, format: int64, description: "Slots that are not whole yet, of all targets that answer."}
            estimated_end: {type: string, format: date-time}
        nodes: {type: array, items: {$ref: "#/components/schemas/Node"}}
        notes: {type: array, items: {type: string}, description: What the operator should know.}
        buckets: {type: array, items: {$ref: "#/components/schemas/BucketTolerance"}, description: Shown to root keys only.}
    MapSummary:
      type: object
      additionalProperties: false
      required: [generation, version, settled, cut]
      properties:
        generation: {type: integer, format: int64, description: How often the control state was started anew; the first is 1.}
        version: {type: integer, format: int64}
        settled: {type: integer, format: int64, description: The last version under which every copy was whole; 0 is none.}
        cut: {type: integer, format: int64, description: The last version under which every copy was whole that could be.}
    Map:
      type: object
      description: The cluster map with its history since the last settled version.
      additionalProperties: false
      required: [generation, version, settled, cut, nodes, base, changes]
      properties:
        generation: {type: integer, format: int64}
        version: {type: integer, format: int64}
        settled: {type: integer, format: int64}
        cut: {type: integer, format: int64, description: From this version on every group counts.}
        nodes:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [id, roles, zone, weight, state, since, epoch, seat, addresses, versions]
            properties:
              id: {type: string}
              roles: {type: string, example: "proxy,target"}
              zone: {type: string}
              weight: {type: integer, format: int64}
              state: {$ref: "#/components/schemas/NodeState"}
              since: {type: integer, format: int64, description: Version at which the state last changed.}
              epoch: {type: integer, format: int64}
              seat: {type: string}
              unleased: {type: boolean, description: It is planned down or out and serves nothing any more.}
              addresses: {$ref: "#/components/schemas/Addresses"}
              versions:
                type: object
                additionalProperties: false
                required: [format, wire, command, program]
                properties:
                  format: {type: integer}
                  wire: {type: integer}
                  command: {type: integer}
                  program: {type: string}
        touched: {type: integer, format: int64, description: The last version that asked for a rebalance though nothing had changed.}
        base: {type: object, description: Who was dealt slots in the oldest version that counts.}
        changes: {type: array, items: {type: object}, description: What each later version changed of that.}
        everyone: {type: array, items: {type: string}, description: "After a new generation: the targets, any of which may hold anything."}
    NodeState:
      type: string
      enum: [alive, down, out, maintenance, decommission]
    Addresses:
      type: object
      description: Where others reach the node, host:port each.
      additionalProperties: false
      required: [public, cluster, gossip]
      properties:
        public: {type: string}
        cluster: {type: string}
        gossip: {type: string}
    Node:
      type: object
      additionalProperties: false
      required: [id, roles, zone, weight, state, epoch, seat, vote, addresses, version, mountpaths]
      properties:
        id: {type: string}
        roles: {type: array, items: {type: string, enum: [proxy, target, worker]}}
        zone: {type: string, description: What fails together.}
        weight: {type: integer, format: int64, description: GiB of its mountpaths; 0 where it holds no objects.}
        state: {$ref: "#/components/schemas/NodeState"}
        why: {type: string, description: The reason of its state.}
        epoch: {type: integer, format: int64, description: Boot epoch; one more at each start.}
        seat: {type: string, description: Of its log of the control state.}
        vote: {type: boolean, description: It votes on the control state; the others learn it.}
        addresses: {$ref: "#/components/schemas/Addresses"}
        version: {type: string, description: Of the program.}
        seen: {type: string, format: date-time, description: When the primary last heard from it.}
        lease: {type: string, description: What is left of its lease., example: 5.2s}
        started: {type: string, format: date-time}
        map: {type: integer, format: int64, description: Version of the map that it goes by.}
        control: {type: integer, format: int64, description: Index of the control state that it has applied.}
        whole: {type: integer, format: int64, description: Of a target; the newest map under which it lacks nothing.}
        lacking: {type: integer, format: int64, description: Of a target; slots that it still lacks.}
        mountpaths: {type: array, items: {$ref: "#/components/schemas/Mountpath"}, description: Empty where the node cannot be asked.}
        shards: {$ref: "#/components/schemas/Shards"}
        runner: {$ref: "#/components/schemas/Runner"}
    Shards:
      type: object
      additionalProperties: false
      description: What a target holds of coded sets.
      required: [shards]
      properties:
        shards: {type: integer, format: int64}
        due: {type: integer, format: int64, description: "Sets of them that lack a shard, or have one that lies elsewhere than it is to; absent as long as the node has not looked since the last change."}
    Changed:
      type: object
      additionalProperties: false
      required: [map]
      properties:
        map: {$ref: "#/components/schemas/MapSummary"}
    ForceNew:
      type: object
      additionalProperties: false
      required: [confirm]
      properties:
        confirm: {type: string, description: "The cluster's id, so that nobody does it by mistake."}
    Xaction:
      type: object
      additionalProperties: false
      required: [id, kind, state, objects, bytes, created, percent]
      properties:
        id: {type: string}
        kind: {type: string, example: rebalance}
        state: {$ref: "#/components/schemas/XactionState"}
        node: {type: string, description: The node that runs it; absent where every target does its part.}
        bucket: {type: string}
        target: {type: string}
        mountpath: {type: string}
        volume: {type: string}
        parameters: {type: object, additionalProperties: {type: string}}
        objects: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        objects_total: {type: integer, format: int64, description: As estimated.}
        bytes_total: {type: integer, format: int64, description: As estimated.}
        created: {type: string, format: date-time}
        started: {type: string, format: date-time}
        ended: {type: string, format: date-time}
        error: {type: string}
        percent: {type: integer, format: int64, description: "Done, by slots or objects; 0 where it is not known how much there is."}
        objects_per_second: {type: integer, format: int64, description: On average since it began.}
        bytes_per_second: {type: integer, format: int64, description: On average since it began.}
        left: {type: integer, format: int64, description: Objects with which nothing could be done; the job fails at its end.}
        tries: {type: integer, format: int64, description: Runs that ended without getting any further.}
        why: {type: string, description: "How the last of them ended, or why the first object was left."}
        waiting: {type: string, description: "What a pending job waits for, or the remaining parts of a running one."}
        duplicate_of: {type: string, description: The job that does the same.}
        estimated_end: {type: string, format: date-time, description: If it goes on as fast as it did on average.}
        parts:
          type: array
          description: |
            What every target does of it. Targets are asked while it runs, and for one of the last that have
            ended as long as they remember.
          items: {$ref: "#/components/schemas/XactionPart"}
    XactionState:
      type: string
      enum: [pending, assigned, running, completed, failed, aborted, stuck, duplicate]
    XactionPart:
      type: object
      additionalProperties: false
      required: [node, state, objects_received, bytes_received, objects_sent, bytes_sent, slots, slots_total]
      properties:
        node: {type: string}
        state:
          type: string
          enum: [pending, running, completed, aborted, failed, unknown]
          description: Unknown where the target cannot be asked; then the rest is not known, and `error` says why.
        objects_received: {type: integer, format: int64}
        bytes_received: {type: integer, format: int64}
        objects_sent: {type: integer, format: int64}
        bytes_sent: {type: integer, format: int64}
        slots: {type: integer, format: int64, description: Slots that are whole by now.}
        slots_total: {type: integer, format: int64, description: Slots that it lacked.}
        objects: {type: integer, format: int64, description: Done in a part of a partitioned job.}
        bytes: {type: integer, format: int64, description: Done in a part of a partitioned job.}
        started: {type: string, format: date-time}
        ended: {type: string, format: date-time}
        error: {type: string}
    XactionStart:
      type: object
      additionalProperties: false
      required: [kind]
      properties:
        kind: {type: string, description: One that can be started., example: delete-prefix}
        key: {type: string, maxLength: 128, description: "Makes asking again safe: there is one job of a key, and it is the answer."}
        bucket: {type: string, description: "Of a kind whose scope is a bucket. Optional for ec, expire and inspect, which otherwise cover all buckets."}
        parameters: {type: object, additionalProperties: {type: string}, example: {prefix: logs/2024/}}
        dry_run: {type: boolean, default: false, description: Nothing is started; the reply says what would move.}
    Xactions:
      type: object
      additionalProperties: false
      required: [xactions, map]
      properties:
        xactions: {type: array, items: {$ref: "#/components/schemas/Xaction"}}
        map: {$ref: "#/components/schemas/MapSummary"}
        candidates: {type: array, items: {$ref: "#/components/schemas/Candidate"}, description: "If asked for; the most urgent first."}
        caught_up: {type: boolean, description: "With kind=rebalance: a target is away, and the others have nothing left to move."}
    Candidate:
      type: object
      description: Work that was found, and that no job does yet.
      additionalProperties: false
      required: [kind, reason, priority, detected]
      properties:
        kind: {type: string}
        bucket: {type: string}
        target: {type: string}
        mountpath: {type: string}
        volume: {type: string}
        reason: {type: string}
        priority: {type: integer, format: int64, description: The highest is begun first.}
        detected: {type: string, format: date-time}
    XactionKinds:
      type: object
      additionalProperties: false
      required: [kinds]
      properties:
        kinds:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [name, says, way, scope, startable, parameters]
            properties:
              name: {type: string}
              says: {type: string}
              way: {type: string, enum: [fleet, leased, partitioned], description: "fleet and partitioned: every target does its part; leased: one runner at a time does it."}
              scope: {type: string, enum: [cluster, bucket, volume, target]}
              startable: {type: boolean, description: By people; the others begin by themselves.}
              parameters:
                type: array
                items:
                  type: object
                  additionalProperties: false
                  required: [name, says, required]
                  properties:
                    name: {type: string}
                    says: {type: string}
                    required: {type: boolean}
    Runner:
      type: object
      description: What a node gives to jobs, and how it does them.
      additionalProperties: false
      required: [kinds, tasks, memory, load, jobs, near, seen, speeds]
      properties:
        kinds: {type: array, items: {type: string}, description: That it can do.}
        tasks: {type: integer, format: int64, description: At a time.}
        memory: {type: integer, format: int64, description: Bytes for all of them.}
        load: {type: number, description: "Processes that want a processor, for each that it has."}
        jobs: {type: integer, format: int64, description: That it has now.}
        near: {type: array, items: {type: string}, description: Targets whose data it is near to.}
        seen: {type: string, format: date-time}
        speeds:
          type: object
          description: By kind, since the node started.
          additionalProperties:
            type: object
            additionalProperties: false
            required: [ended, failed, objects_per_second, bytes_per_second]
            properties:
              ended: {type: integer, format: int64}
              failed: {type: integer, format: int64}
              objects_per_second: {type: integer, format: int64}
              bytes_per_second: {type: integer, format: int64}
    MovePlan:
      type: object
      description: What a rebalance would move. Slots are exact, objects and bytes estimates.
      additionalProperties: false
      required: [map, moves, notes]
      properties:
        map: {$ref: "#/components/schemas/MapSummary"}
        moves:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [node, slots_in, objects_in, bytes_in, slots_out, objects_out, bytes_out]
            properties:
              node: {type: string}
              slots_in: {type: integer, format: int64, description: Slots of which it would get objects.}
              objects_in: {type: integer, format: int64}
              bytes_in: {type: integer, format: int64}
              slots_out: {type: integer, format: int64, description: Slots that it would give up once the map is settled.}
              objects_out: {type: integer, format: int64}
              bytes_out: {type: integer, format: int64}
        notes: {type: array, items: {type: string}, description: Who could not be asked.}
    Losses:
      type: object
      additionalProperties: false
      required: [slots, buckets]
      properties:
        slots: {type: integer, format: int64, description: Slots whose last copies may be on the node.}
        buckets:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [bucket, slots]
            properties:
              bucket: {type: string}
              slots: {type: integer, format: int64}
    Audit:
      type: object
      additionalProperties: false
      required: [map, proven, deep, findings, began, ended, targets, slots, copies, entries, compared, volumes, records, bytes]
      properties:
        map: {$ref: "#/components/schemas/MapSummary"}
        proven: {type: boolean, description: There is no finding but remarks.}
        deep: {type: boolean, description: Every record was read and verified.}
        findings:
          type: array
          description: "The worst first, bounded for each rule."
          items:
            type: object
            additionalProperties: false
            required: [severity, rule, text]
            properties:
              severity: {type: string, enum: [wrong, open, remark], description: "A rule is broken; it is not proven; nothing is wrong."}
              rule: {type: string, enum: [settled, asked, copies, digest, placement, reclaim, disks, records, tolerance]}
              node: {type: string}
              text: {type: string}
        began: {type: string, format: date-time}
        ended: {type: string, format: date-time}
        targets: {type: integer, format: int64, description: Targets that answered.}
        slots: {type: integer, format: int64, description: Slots of which anybody holds anything.}
        copies: {type: integer, format: int64, description: Copies of them.}
        entries: {type: integer, format: int64, description: "Versions, delete markers and tombstones of all copies."}
        compared: {type: integer, format: int64, description: "Slots whose copies were listed, since their digests differ."}
        volumes: {type: integer, format: int64}
        records: {type: integer, format: int64, description: Read and verified.}
        bytes: {type: integer, format: int64, description: Of these records.}
        buckets: {type: array, items: {$ref: "#/components/schemas/BucketTolerance"}, description: Shown to root keys only.}
    Mountpath:
      type: object
      additionalProperties: false
      required: [id, path, state, total, free, used]
      properties:
        id: {type: string}
        path: {type: string}
        state:
          type: string
          enum: [enabled, disabling, detaching, disabled, lost, joining]
          description: Disabling and detaching while slots move away; lost by a fault or by force.
        error: {type: string, description: Why it does not serve.}
        total: {type: integer, format: int64, description: Bytes of the filesystem; 0 where it cannot be read.}
        free: {type: integer, format: int64, description: Bytes free on the filesystem.}
        used: {type: integer, format: int64, description: Bytes that volumes and index take.}
        sharing: {type: integer, description: "How many mountpaths of the node lie on this filesystem, this one included."}
        reserved: {type: integer, format: int64, description: Bytes that writes of clients leave free.}
        leaving: {type: integer, format: int64, description: Slots that lie there and are to lie elsewhere.}
        waiting: {type: integer, format: int64, description: "Of these, slots that lack something that other nodes may have; they move later."}
        failed: {type: integer, format: int64, description: "Of these, slots that could not be moved; they are tried again."}
        missed: {type: integer, format: int64, description: Slots of which a lost disk held what no other disk of the node has whole.}
        inspection: {$ref: "#/components/schemas/Inspection"}
        full: {type: boolean, description: Writes are refused for lack of space.}
    Inspection:
      type: object
      description: How far what lies on a mountpath was read and verified. Absent where the mountpath does not serve.
      additionalProperties: false
      required: [volumes, checked, bytes, found, repaired, unrepairable]
      properties:
        volumes: {type: integer, format: int64, description: Volumes that are read in turn.}
        checked: {type: integer, format: int64, description: "Of these, volumes that were read, or written, within inspect.period."}
        bytes: {type: integer, format: int64, description: Bytes of all volumes.}
        oldest: {type: string, format: date-time, description: Since when nobody has looked at the volume that has waited longest.}
        found: {type: integer, format: int64, description: "Damaged records, and objects that differed between copies, found since the node started."}
        repaired: {type: integer, format: int64, description: "Of these, what was repaired from other copies."}
        unrepairable: {type: integer, format: int64, description: Objects of which no sound copy is left.}
        objects: {type: array, items: {$ref: "#/components/schemas/LostObject"}, description: "The first of them."}
        warning: {type: string, description: Why the mountpath is not verified within inspect.period.}
    LostObject:
      type: object
      description: An object of which no sound copy is left. Reads of it fail until it is written again, or deleted.
      additionalProperties: false
      required: [bucket, name]
      properties:
        bucket: {type: string}
        name: {type: string}
        version: {type: string}
    MountpathChange:
      type: object
      additionalProperties: false
      required: [path]
      properties:
        path: {type: string, description: "The directory of the disk on its node; or its id, unless it is new."}
        force:
          type: boolean
          default: false
          description: To detach or disable it at once, as if it had died. What it held is filled from other copies, as far as there are any.
        at: {type: string, description: Where a disk is that is to be enabled; without it where it was.}
        weigh: {type: boolean, default: false, description: The node's share of the slots follows at once and not after an hour.}
    Mountpaths:
      type: object
      additionalProperties: false
      required: [mountpaths]
      properties:
        mountpaths: {type: array, items: {$ref: "#/components/schemas/Mountpath"}}
    Setting:
      type: object
      additionalProperties: false
      required: [name, value, default, set, type, scope, description]
      properties:
        name: {type: string, example: volume.size}
        value: {type: string}
        default: {type: string}
        set: {type: boolean, description: "By someone, rather than left at its default."}
        at_start: {type: boolean, description: A change takes effect when a node starts.}
        type: {type: string}
        scope: {type: string, enum: [cluster, node]}
        description: {type: string}
    Settings:
      type: object
      additionalProperties: false
      required: [settings]
      properties:
        settings: {type: array, items: {$ref: "#/components/schemas/Setting"}}
    SettingsChange:
      type: object
      additionalProperties: {type: string, nullable: true}
      example: {volume.size: 2GiB, vacuum.garbage: null}
    TokenRequest:
      type: object
      additionalProperties: false
      properties:
        life: {type: string, description: "`90s`, `2m`, `1h`; at most 168h.", default: 1h}
    Token:
      type: object
      additionalProperties: false
      required: [token, expires]
      properties:
        token: {type: string}
        expires: {type: string, format: date-time}
    ErrorReply:
      type: object
      additionalProperties: false
      required: [error]
      properties:
        error:
          type: object
          additionalProperties: false
          required: [kind, message, resource, request_id]
          properties:
            kind:
              type: string
              enum: [Internal, NotFound, Exists, Invalid, Denied, Precondition, StaleMap, Unavailable, Corrupt, Exhausted, Canceled]
            message: {type: string, description: For people.}
            resource: {type: string, description: The path that was asked for.}
            request_id: {type: string, description: Under which the node's log has the request.}
