openapi: 3.0.3
info:
  title: ais REST API
  version: "1"
  license: {name: Apache-2.0, url: "https://www.apache.org/licenses/LICENSE-2.0"}
  description: |
    The objects, buckets, configuration and state of an ais cluster. This API is served under /v1, on the same port as
    the S3 API. Both show the same buckets and objects.

    Sign requests with AWS Signature Version 4 (service `s3`, the region in `s3.region`), or send a bearer token from
    POST /v1/tokens. Sizes are in bytes, and times are RFC 3339 in UTC. An unknown field or query parameter is an
    error. A PATCH changes only the fields that it contains.

    The schemas give the canonical form of each value. The server also accepts a body with a byte order mark, and
    other common spellings of boolean query parameters, such as `True` and `yes`.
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
  - {name: identity}
  - {name: remotes}
  - {name: devices}
paths:
  /v1/buckets:
    get:
      tags: [buckets]
      operationId: listBuckets
      summary: List buckets in name order
      parameters:
        - {$ref: "#/components/parameters/after"}
        - {$ref: "#/components/parameters/limit"}
        - name: mine
          in: query
          description: |
            List only the buckets that the caller owns, or that its policies let it list by their exact names. This
            needs no `s3:ListAllMyBuckets`. It is refused if that action is explicitly denied, or under a session policy.
          schema: {type: boolean, default: false}
      responses:
        "200":
          description: A page of buckets.
          content: {application/json: {schema: {$ref: "#/components/schemas/BucketPage"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [buckets]
      operationId: createBucket
      summary: Create a bucket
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
  /v1/removed-buckets:
    get:
      tags: [buckets]
      operationId: listRemovedBuckets
      summary: List the removed buckets that undo keeps
      description: An administrator gets all, and any other user those that it owns.
      responses:
        "200":
          description: The buckets, by name and time of removal.
          content: {application/json: {schema: {$ref: "#/components/schemas/RemovedBucketList"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/undelete:
    post:
      tags: [buckets]
      operationId: undeleteBucket
      summary: Bring back a removed bucket
      description: For an administrator, or the owner with `s3:CreateBucket`. A name that is taken answers 409.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/BucketUndelete"}}}
      responses:
        "200":
          description: The bucket.
          content: {application/json: {schema: {$ref: "#/components/schemas/Bucket"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/erase:
    post:
      tags: [buckets]
      operationId: eraseBucket
      summary: Delete a removed bucket for good
      description: Requires `ais-admin:Administer`. It never affects a live bucket of that name.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/BucketErase"}}}
      responses:
        "204": {description: The bucket cannot come back. A job deletes its data.}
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
      description: Omitted properties keep their values.
      parameters:
        - {$ref: "#/components/parameters/unchanged"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/BucketChange"}}}
      responses:
        "200":
          description: The updated bucket.
          content: {application/json: {schema: {$ref: "#/components/schemas/Bucket"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [buckets]
      operationId: deleteBucket
      summary: Delete a bucket
      description: |
        A bucket that is not empty is refused (409) unless force=true, which first deletes all its objects, versions
        and open uploads. That can take a long time, and cannot be undone if it is interrupted.
        A bucket with undo is hidden instead and kept for its period. It counts as empty without current objects.
      parameters:
        - name: force
          in: query
          description: Delete the contents of the bucket first.
          schema: {type: boolean, default: false}
      responses:
        "204": {description: The bucket was deleted.}
        "404": {$ref: "#/components/responses/Error"}
        "409": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/usage:
    get:
      tags: [buckets]
      operationId: getUsage
      summary: Read the objects, versions and bytes of a bucket
      description: The figures come from counters, not from a listing. Requires `s3:ListBucket`.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
      responses:
        "200":
          description: The usage of the bucket.
          content: {application/json: {schema: {$ref: "#/components/schemas/Usage"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/grants:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
    get:
      tags: [buckets]
      operationId: listGrants
      summary: List the grants in the bucket policy
      description: Requires `s3:GetBucketPolicy`.
      responses:
        "200":
          description: The grants.
          content: {application/json: {schema: {$ref: "#/components/schemas/GrantList"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [buckets]
      operationId: allowGrant
      summary: Let a user or group read or write below a prefix
      description: Requires `s3:PutBucketPolicy`.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Grant"}}}
      responses:
        "200":
          description: What has changed.
          content: {application/json: {schema: {$ref: "#/components/schemas/GrantResult"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/grants/revoke:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
    post:
      tags: [buckets]
      operationId: revokeGrant
      summary: Take rights from the grants of a user or group at and below a prefix
      description: Requires `s3:PutBucketPolicy`.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Grant"}}}
      responses:
        "200":
          description: What has changed.
          content: {application/json: {schema: {$ref: "#/components/schemas/GrantResult"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/public:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
    get:
      tags: [buckets]
      operationId: getPublicAccess
      summary: Show what a bucket allows to callers without a key
      description: Requires `s3:GetBucketPolicy`.
      responses:
        "200":
          description: The public prefixes, and other anonymous access.
          content: {application/json: {schema: {$ref: "#/components/schemas/PublicAccess"}}}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [buckets]
      operationId: changePublicAccess
      summary: Make a prefix public or private
      description: Requires `s3:GetBucketPolicy` and `s3:PutBucketPolicy`. The rest of the policy stays. A prefix is not made public under a public access block, or if a Deny covers all of it.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/PublicChange"}}}
      responses:
        "200":
          description: The public prefixes afterwards. A prefix has become private only if `remaining` is empty.
          content: {application/json: {schema: {$ref: "#/components/schemas/PublicAccess"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/replication:
    get:
      tags: [buckets]
      operationId: getReplication
      summary: Read the state of a bucket's replication to a remote
      description: Requires `s3:ListBucket`. The texts of errors are shown only with `ais-admin:ViewCluster`. A bucket that is not replicated answers 404.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
      responses:
        "200":
          description: The state of the replication.
          content: {application/json: {schema: {$ref: "#/components/schemas/ReplicationStatus"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/pairing:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
    get:
      tags: [buckets]
      operationId: getPairing
      summary: Read what another cluster needs to know to replicate to a bucket
      description: For the replication of other clusters. Requires `s3:ListBucket`.
      responses:
        "200":
          description: The state of the bucket.
          content: {application/json: {schema: {$ref: "#/components/schemas/Pairing"}}}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [buckets]
      operationId: pairBucket
      summary: Prepare a bucket for the versions of another cluster's bucket
      description: |
        For the replication of other clusters. It turns on the change feed, and versioning and object lock if the other
        bucket has them. Requires `s3:ReplicateObject`, and the permissions for those two settings if they change.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Pairing"}}}
      responses:
        "200":
          description: The new state of the bucket.
          content: {application/json: {schema: {$ref: "#/components/schemas/Pairing"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [buckets]
      operationId: inquireBucket
      summary: Read or renew the receipt that says how much a bucket holds of another cluster's bucket
      description: For the replication of other clusters. Requires `s3:ListBucket`, and `s3:ReplicateObject` or `s3:PutObject`.
      requestBody:
        required: true
        content: {application/json: {schema: {type: object}}}
      responses:
        "200":
          description: The receipt, and the state of the bucket's own replication if the request asks for it.
          content: {application/json: {schema: {type: object}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/replicas/{bucket}/{name}:
    put:
      tags: [objects]
      operationId: putReplica
      summary: Offer a version, delete marker or deletion to a paired bucket
      description: For the replication of other clusters. Requires `s3:ReplicateObject`, and what a client would need for the same change.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
        - {name: name, in: path, required: true, description: "The object key, as for `/v1/objects`.", schema: {type: string, minLength: 1}}
        - {name: redirect, in: query, description: "As for `/v1/objects`.", schema: {type: boolean, default: true}}
        - {name: digest, in: query, required: true, description: The SHA-256 of the header in the body., schema: {type: string}}
      requestBody:
        required: true
        content: {application/octet-stream: {schema: {type: string, format: binary}}}
      responses:
        "200":
          description: What the bucket has done.
          content:
            application/json:
              schema:
                type: object
                required: [result]
                properties:
                  result: {type: string, enum: [equal, stored, wanted, newer, locked]}
                  parts: {type: array, items: {type: integer}, description: The parts that have arrived of a version that is wanted.}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/actions:
    get:
      tags: [buckets]
      operationId: getFolderActions
      summary: List the changes that the caller may be allowed below a prefix
      description: >
        It considers `s3:PutObject`, `s3:PutObjectTagging`, `s3:DeleteObject`, `s3:DeleteObjectVersion` and `ais:RollbackBucket`.
        An action is left out if no key below the prefix would allow it. A listed one can still be refused for some keys. No permission is needed.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
        - {name: prefix, in: query, schema: {type: string}}
      responses:
        "200":
          description: The actions.
          content: {application/json: {schema: {$ref: "#/components/schemas/FolderActions"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/sizes:
    get:
      tags: [buckets]
      operationId: getFolderSizes
      summary: Add up the current objects below a prefix, by folder
      description: Requires `s3:ListBucket` for the prefix, without a delimiter. While a reply has `next`, ask again and add up the figures. An empty key that ends with a slash marks a folder, and is not counted.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
        - {name: prefix, in: query, schema: {type: string}}
        - {name: after, in: query, description: "The `next` of the previous page.", schema: {type: string}}
      responses:
        "200":
          description: The sums of the page.
          content: {application/json: {schema: {$ref: "#/components/schemas/FolderSizes"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/bulk:
    post:
      tags: [buckets]
      operationId: startBulk
      summary: Start a job that deletes, copies or renames the objects below a prefix
      description: >-
        Requires `s3:ListBucket` for the prefix. The job acts on each key with the caller's current permissions, and replaces no object.
        A delete or a rename takes only the objects that exist at the request.
        If it has to leave some, it does the others and then fails. The caller can follow it under `/v1/xactions`.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Bulk"}}}
      responses:
        "201":
          description: The job.
          content: {application/json: {schema: {$ref: "#/components/schemas/Xaction"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/bulk/{id}/stop:
    post:
      tags: [buckets]
      operationId: stopBulk
      summary: Stop a bulk job
      description: Allowed to its starter, and with `ais-admin:ManageJobs`.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: The job.
          content: {application/json: {schema: {$ref: "#/components/schemas/Xaction"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/parse:
    get:
      tags: [cluster]
      operationId: parseInput
      summary: Read a size or a period as the CLI and the settings do
      parameters:
        - {name: size, in: query, description: "Such as `1.5 GiB`.", schema: {type: string}}
        - {name: period, in: query, description: "Such as `7d`.", schema: {type: string}}
        - {name: bucket, in: query, description: The request fails if no bucket can have this name., schema: {type: string}}
      responses:
        "200":
          description: The values. One that is absent or `off` is 0.
          content: {application/json: {schema: {$ref: "#/components/schemas/Parsed"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/retained:
    get:
      tags: [buckets]
      operationId: getRetained
      summary: Add up one page of the space that undo and snapshots keep
      description: Requires `s3:ListBucketVersions`. It skips the keys that have only a current version, unless `sizes=true`.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
        - {name: after, in: query, description: "The `next` of the previous page.", schema: {type: string}}
        - {name: limit, in: query, description: How many versions to read., schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
        - {name: sizes, in: query, description: "Read all versions, to give each snapshot's `size`.", schema: {type: boolean, default: false}}
      responses:
        "200":
          description: The sums of the page.
          content: {application/json: {schema: {$ref: "#/components/schemas/Retained"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/snapshots:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
    get:
      tags: [buckets]
      operationId: listBucketSnapshots
      summary: List the snapshots of a bucket
      description: Requires `s3:ListBucket`.
      responses:
        "200":
          description: The snapshots, oldest first.
          content: {application/json: {schema: {$ref: "#/components/schemas/BucketSnapshotList"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [buckets]
      operationId: createBucketSnapshot
      summary: Take a snapshot of a versioned bucket
      description: Requires `ais:CreateSnapshot`. The routes that list and read objects take `BUCKET@NAME` as a bucket.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/BucketSnapshotCreate"}}}
      responses:
        "201":
          description: The snapshot.
          content: {application/json: {schema: {$ref: "#/components/schemas/BucketSnapshot"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/snapshots/{snapshot}:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
      - {name: snapshot, in: path, required: true, schema: {type: string}}
    delete:
      tags: [buckets]
      operationId: deleteBucketSnapshot
      summary: Remove a snapshot of a bucket
      description: Requires `ais:DeleteSnapshot`, and an administrator if the bucket has undo.
      responses:
        "204": {description: Deleted.}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/rollback:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
    get:
      tags: [buckets]
      operationId: previewRollback
      summary: List what a rollback would change
      description: Requires the permissions of the rollback. `limit` counts the versions that are examined, so a truncated page can be empty.
      parameters:
        - {name: snapshot, in: query, schema: {type: string}}
        - {name: to, in: query, schema: {type: string, format: date-time}}
        - {name: prefix, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/after"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page of changes, in the order of their keys.
          content: {application/json: {schema: {$ref: "#/components/schemas/RollbackPage"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [buckets]
      operationId: rollbackBucket
      summary: Return the objects of a versioned bucket to a snapshot or a time
      description: |
        Requires `ais:RollbackBucket` and `s3:ListBucketVersions`. The job only adds versions and delete markers, with the
        caller's permissions for each key. It fails at its end if it has skipped keys.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Rollback"}}}
      responses:
        "200":
          description: The same rollback is already running.
          content: {application/json: {schema: {$ref: "#/components/schemas/Xaction"}}}
        "201":
          description: The job. It covers no write that begins after this reply.
          content: {application/json: {schema: {$ref: "#/components/schemas/Xaction"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/objects:
    get:
      tags: [objects]
      operationId: listObjects
      summary: List objects in byte order of their keys
      parameters:
        - {$ref: "#/components/parameters/bucket"}
        - name: prefix
          in: query
          description: List only keys with this prefix.
          schema: {type: string}
        - name: delimiter
          in: query
          description: |
            Keys that contain the delimiter after the prefix are grouped into one entry of `prefixes`, which ends with
            the delimiter.
          schema: {type: string}
        - {$ref: "#/components/parameters/after"}
        - {$ref: "#/components/parameters/limit"}
        - name: versions
          in: query
          description: List all versions and delete markers, newest first within each key.
          schema: {type: boolean, default: false}
        - name: after_version
          in: query
          description: With `versions` and `after`, continue after this version of that key.
          schema: {type: string}
        - {name: cached, in: query, description: "In a cached bucket, lists only the objects that have a copy, and does not ask the backend.", schema: {type: boolean}}
        - name: tag
          in: query
          description: |
            `KEY=VALUE`: list only objects whose current version has this tag. If it is repeated, all tags must match. Write
            an equals sign in KEY as `\=`. The search uses an index, requires `s3:GetObjectTagging`, and excludes `delimiter`
            and `versions`.
          style: form
          explode: true
          schema: {type: array, maxItems: 10, items: {type: string}}
      responses:
        "200":
          description: A page of objects and prefixes.
          content: {application/json: {schema: {$ref: "#/components/schemas/ObjectPage"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/zip:
    get:
      tags: [objects]
      operationId: getZip
      summary: Download the objects below a prefix as a zip file
      description: |
        Requires `s3:ListBucket` for the prefix and `s3:GetObject` for every object. The request is refused if an object
        is denied or archived, or if there are more than 100,000 objects or 16 MiB of keys. If an object cannot be read
        later, the connection is cut and the file lacks its central directory. Names begin with the last folder of the
        prefix. Backslashes and the segments `.`, `..` and the empty one are percent-encoded.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
        - name: prefix
          in: query
          description: Include only keys with this prefix.
          schema: {type: string}
        - name: dry_run
          in: query
          description: Only check the objects, and return their number and size.
          schema: {type: boolean, default: false}
      responses:
        "200":
          description: The uncompressed zip file, or the result of a dry run.
          content:
            application/zip: {schema: {type: string, format: binary}}
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [objects, bytes]
                properties:
                  objects: {type: integer}
                  bytes: {type: integer, format: int64}
                  escaped: {type: integer, description: The number of objects whose names are percent-encoded in the file.}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/changes:
    get:
      tags: [objects]
      operationId: listChanges
      summary: Read the change feed of a bucket
      description: |
        The bucket must have `feed` set. Every change is reported at least once, and several changes of one version may
        be reported as one. Needs `s3:ListBucket`, and `s3:ListBucketVersions` too if the bucket has ever had versioning.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
        - name: cursor
          in: query
          description: The cursor of the previous page. Without one, the feed starts with all that the bucket holds.
          allowEmptyValue: true
          schema: {type: string}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page of changes, oldest first. It is empty only if the reader has caught up.
          content: {application/json: {schema: {$ref: "#/components/schemas/ChangePage"}}}
        "400": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "410": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/batch:
    post:
      tags: [objects]
      operationId: getBatch
      summary: Read many objects, members or ranges as one tar stream
      description: |
        The stream has one regular file for each entry, in the order of the request, named `BUCKET/KEY` or
        `BUCKET/KEY/MEMBER`. Each entry needs `s3:GetObject`, and is as consistent as a GET. The batch is not a snapshot.

        A failure within the first MiB of the stream gets an error status, whose message names the entry. After a later
        one, the connection is closed without the final chunk, and the tar ends inside a file. Between two entries that
        is a file named `__error__`, which holds the error's kind and message.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/BatchRequest"}}}
      responses:
        "200":
          description: The tar stream.
          content:
            application/x-tar: {schema: {type: string, format: binary}}
        "400": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "409": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "416": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/objects/{bucket}/{name}:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
      - name: name
        in: path
        required: true
        description: |
          The object key, 1 to 1,024 bytes of percent-encoded UTF-8. Slashes need no encoding. The path is not
          normalized, so `a//b` and `../x` are ordinary keys.
        schema: {type: string, minLength: 1}
      - name: redirect
        in: query
        description: If false, a node that does not store the object forwards the request instead of redirecting the client.
        schema: {type: boolean, default: true}
    get:
      tags: [objects]
      operationId: getObject
      summary: Read an object
      description: |
        If the object is a tar, tar.gz or zip archive, `member` reads one of its files and `members` lists them. Both
        need only the permission to read the object. A member has the ETag, time and version of its archive, and
        `Range` applies to the member. A missing member gets 404, and a malformed or oversized archive gets 400.
      parameters:
        - {$ref: "#/components/parameters/version"}
        - &member
          name: member
          in: query
          description: The name of a regular file inside the archive. `a` also finds `./a`.
          schema: {type: string, minLength: 1, maxLength: 4096}
        - &members
          name: members
          in: query
          description: Return the regular files inside the archive as a MemberList.
          schema: {type: boolean, default: false}
        - {$ref: "#/components/parameters/latest"}
        - name: Range
          in: header
          description: One byte range, such as `bytes=0-99`. Any other value returns the whole object.
          schema: {type: string}
        - {$ref: "#/components/parameters/ifMatch"}
        - {$ref: "#/components/parameters/ifNoneMatch"}
        - {$ref: "#/components/parameters/ifModifiedSince"}
        - {$ref: "#/components/parameters/ifUnmodifiedSince"}
      responses:
        "200":
          description: The object, a member, or the list of members.
          headers: &objectHeaders
            ETag: {description: The quoted MD5 of the content. A multipart object has an S3 multipart ETag., schema: {type: string}}
            Last-Modified: {description: When the object was stored., schema: {type: string}}
            X-Ais-Version: {description: Version id; absent for the only version of an unversioned object., schema: {type: string}}
          content:
            "*/*": {schema: {type: string, format: binary}}
            application/json: {schema: {anyOf: [{$ref: "#/components/schemas/MemberList"}, {description: An object that was stored with this type.}]}}
        "206":
          description: The range.
          headers:
            <<: *objectHeaders
            Content-Range: {description: The returned byte range., required: true, schema: {type: string}}
          content: &anyBytes
            "*/*": {schema: {type: string, format: binary}}
        "304": {description: Not modified.}
        "404": {$ref: "#/components/responses/Error"}
        "409": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        "416": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
    head:
      tags: [objects]
      operationId: headObject
      summary: Read the metadata of an object
      parameters:
        - {$ref: "#/components/parameters/version"}
        - *member
        - *members
        - {$ref: "#/components/parameters/latest"}
        - {$ref: "#/components/parameters/ifMatch"}
        - {$ref: "#/components/parameters/ifNoneMatch"}
        - {$ref: "#/components/parameters/ifModifiedSince"}
        - {$ref: "#/components/parameters/ifUnmodifiedSince"}
      responses:
        "200": {description: The headers of GET., headers: *objectHeaders}
        "206": {description: The headers of GET for a range., headers: *objectHeaders}
        "304": {description: Not modified.}
        default: {description: "An error, identified only by its status code."}
    put:
      tags: [objects]
      operationId: putObject
      summary: Store an object
      description: |
        The body is the object, up to 5 TiB, sent with Content-Length or chunked. The write is atomic and visible
        immediately. After a 5xx response the outcome is unknown; after a 4xx response nothing was stored. Send
        `Expect: 100-continue` to learn of a refusal before sending a large body.
      parameters:
        - name: Content-MD5
          in: header
          description: The base64-encoded MD5 of the body, which the server verifies.
          schema: {type: string}
        - name: X-Ais-Meta-*
          in: header
          description: User metadata, up to 2 KiB, returned by GET and HEAD.
          schema: {type: string}
        - {$ref: "#/components/parameters/ifMatch"}
        - {$ref: "#/components/parameters/ifNoneMatch"}
        - {$ref: "#/components/parameters/ifUnmodifiedSince"}
      requestBody:
        required: true
        description: |
          The content. Content-Type, Cache-Control, Content-Disposition, Content-Encoding, Content-Language and
          Expires are stored with the object.
        content: *anyBytes
      responses:
        "200":
          description: The stored object.
          headers:
            ETag: {description: The quoted MD5 of the content., required: true, schema: {type: string}}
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
      description: Deleting an object that does not exist succeeds.
      parameters:
        - {$ref: "#/components/parameters/version"}
        - {name: erase, in: query, description: "Delete the version although undo keeps it. Requires `ais-admin:Administer`.", schema: {type: boolean, default: false}}
        - {$ref: "#/components/parameters/ifMatch"}
        - {$ref: "#/components/parameters/ifUnmodifiedSince"}
      responses:
        "204": {description: Deleted.}
        "404": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/buckets/{bucket}/archive:
    get:
      tags: [objects]
      operationId: listArchive
      summary: List the versions in an archive state
      description: Reads an index, so the cost follows the number of matches. Needs `s3:ListBucketVersions`.
      parameters:
        - {$ref: "#/components/parameters/bucket"}
        - {name: state, in: query, description: All of them by default., schema: {type: string, enum: [pending, copied, released, restoring, restored, failed]}}
        - {name: prefix, in: query, description: Only keys with this prefix., schema: {type: string}}
        - {name: after, in: query, description: The `next` of the previous page., schema: {type: string}}
        - {name: after_version, in: query, description: The `next_version` of the previous page., schema: {type: string}}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page of versions in key order. It can be empty and still have `next`.
          content: {application/json: {schema: {$ref: "#/components/schemas/ArchivePage"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/archive/{bucket}/{name}:
    parameters:
      - {$ref: "#/components/parameters/bucket"}
      - {name: name, in: path, required: true, description: "The object key, as for `/v1/objects`.", schema: {type: string, minLength: 1}}
      - {name: redirect, in: query, description: "As for `/v1/objects`.", schema: {type: boolean, default: true}}
      - {$ref: "#/components/parameters/version"}
    get:
      tags: [objects]
      operationId: getArchiveState
      summary: Read the archive state or the stored bytes of a version
      parameters:
        - name: content
          in: query
          description: Returns the bytes as they are stored, which for an encrypted object is the ciphertext. `Range` applies.
          schema: {type: boolean, default: false}
      responses:
        "200":
          description: The state, or the stored bytes.
          content:
            application/json: {schema: {$ref: "#/components/schemas/ArchivedObject"}}
            application/octet-stream: {schema: {type: string, format: binary}}
        "206": {description: A range of the stored bytes., content: *anyBytes}
        "404": {$ref: "#/components/responses/Error"}
        "409": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [objects]
      operationId: archiveStep
      summary: Change the archive state of a version
      description: |
        `request` queues the version for the archive, and `restore` for staging. `cancel` withdraws a restore that has not
        finished. The other steps are for the agent of a bucket with `archive=external`.
        409 means that the version's state does not allow the step.
      parameters:
        - {name: step, in: query, required: true, description: What to do., schema: {type: string, enum: [request, copied, release, restore, cancel, stage, fail]}}
        - {name: class, in: query, description: For `request`., schema: {type: string, enum: [GLACIER, DEEP_ARCHIVE], default: GLACIER}}
        - {name: days, in: query, description: For `restore`., schema: {type: integer, minimum: 1, maximum: 36500}}
        - {name: locator, in: query, description: "For `copied`, `release` and `fail`: identifies the agent's copy.", schema: {type: string, maxLength: 1024}}
        - {name: sha256, in: query, description: "For `copied`: the hash of the copy as it was read back, in hexadecimal.", schema: {type: string}}
        - {name: reason, in: query, description: For `fail`., schema: {type: string}}
      requestBody:
        description: For `stage`, the stored bytes.
        content: *anyBytes
      responses:
        "200":
          description: The state after the step.
          content: {application/json: {schema: {$ref: "#/components/schemas/ArchivedObject"}}}
        "400": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "409": {$ref: "#/components/responses/Error"}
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
  /v1/cluster/space:
    get:
      tags: [cluster]
      operationId: getSpace
      summary: Show what is stored, and how much more fits under each policy
      description: Requires `ais-admin:ViewCluster`.
      responses:
        "200":
          description: The space of the cluster, its policies and its buckets.
          content: {application/json: {schema: {$ref: "#/components/schemas/Space"}}}
        "403": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/map:
    get:
      tags: [cluster]
      operationId: getMap
      summary: Show a node's cluster map
      parameters:
        - name: node
          in: query
          description: The ID of the node whose map is returned. The default is the node that receives the request. One that is starting causes an error of the kind StaleMap.
          schema: {type: string}
        - name: capacities
          in: query
          description: Include the capacities of the targets, without which placement cannot be computed from the map.
          schema: {type: boolean}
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
      summary: Verify data placement and replica consistency
      description: |
        Compares the contents of every target with one version of the cluster map, and restarts if the map changes. It
        checks that the newest map is settled, that each slot is identical on all targets of its replica set and
        absent elsewhere, that released data has been removed, and that every mountpath is in service. Requires `ais-admin:ManageJobs`.
      parameters:
        - name: deep
          in: query
          description: Also read and verify every record on every target. This can take a long time.
          schema: {type: boolean, default: false}
      responses:
        "200":
          description: The findings. `proven` is false if any finding is more severe than a remark.
          content: {application/json: {schema: {$ref: "#/components/schemas/Audit"}}}
        "403": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/export:
    get:
      tags: [cluster]
      operationId: exportCluster
      summary: Export the control state
      description: |
        Returns this node's copy of the cluster map, buckets, keys, configuration, job table and cluster secrets, for
        use with `ais cluster force-new --snapshot`. The secrets are encrypted with the cluster secret. Root keys only.
      responses:
        "200":
          description: The state.
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        "403": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/performance:
    get:
      tags: [cluster]
      operationId: getPerformance
      summary: Read the request counters of all nodes
      description: |
        Requires `ais-admin:ViewCluster`. The counters run since each node started; rates are the differences between two replies. A request
        counts when it has finished, on the node that the client connected to. Health checks, redirects, event streams,
        the console's files and requests for the cluster status, the job list, counters or logs are left out.
      responses:
        "200":
          description: One entry per node.
          content: {application/json: {schema: {$ref: "#/components/schemas/Performance"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/top:
    get:
      tags: [cluster]
      operationId: getTop
      summary: Rank the busiest and slowest things of the last minute
      description: Needs `ais-admin:ViewLogs`. It counts the same requests as `/v1/cluster/performance`.
      responses:
        "200":
          description: Up to ten entries in each ranking.
          content: {application/json: {schema: {$ref: "#/components/schemas/Top"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/performance/history:
    get:
      tags: [cluster]
      operationId: getPerformanceHistory
      summary: Read the request rates of the last hour
      description: |
        Needs the same permission as `/v1/cluster/performance`, and counts the same requests. Each node keeps its share
        in memory, so a node that restarts loses it.
      parameters:
        - name: seconds
          in: query
          description: How far to go back.
          schema: {type: integer, minimum: 1, maximum: 3600, default: 3600}
      responses:
        "200":
          description: The sums over all nodes that answered.
          content: {application/json: {schema: {$ref: "#/components/schemas/PerformanceHistory"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/force-new:
    post:
      tags: [cluster]
      operationId: forceNew
      summary: Recover from the loss of quorum
      description: |
        Starts a new cluster generation in which this node is the only voter. Messages from the old generation are
        refused, and control state changes that only the lost nodes had are lost. The response means that recovery has
        begun: the node restarts and serves again after one lease period. Refused (412) while a primary is known. Root
        keys only.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ForceNew"}}}
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        "403": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/finalize:
    post:
      tags: [cluster]
      operationId: finalizeUpgrade
      summary: Make an upgrade final
      description: |
        Enables the features that the previous release cannot read. No node can go back to it afterwards. The reply is 412
        while a node that is not `out` runs an older release. Requires `ais-admin:ManageNodes`.
      responses:
        "200":
          description: The upgrade is final.
          content: {application/json: {schema: {$ref: "#/components/schemas/Finalization"}}}
        "403": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/new-key:
    post:
      tags: [cluster]
      operationId: newKey
      summary: Rotate the root encryption key
      description: |
        New SSE-S3 and SSE-KMS objects use a new root encryption key. Existing objects keep their key and stay
        readable. Requires `ais-admin:Administer`.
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
      summary: Put a node into maintenance
      description: |
        The node's lease is no longer renewed and other targets serve its slots. Its data is not moved. Refused (412)
        for the last live target and, without `force`, if readable data would become unreadable while the node is
        offline. Requires `ais-admin:ManageNodes`.
      parameters:
        - name: force
          in: query
          description: Accept that some data is unreadable while the node is offline.
          schema: {type: boolean, default: false}
        - {$ref: "#/components/parameters/dryRun"}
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
      summary: End maintenance or cancel a decommission
      description: |
        The node serves again as soon as it renews its lease. Requires `ais-admin:ManageNodes`.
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
      summary: Drain and remove a node
      description: |
        The node's slots are reassigned. Its data stays readable while it moves to other targets, and then the node
        leaves the map. Refused (412) for the last live target and, without `force`, if a bucket would have more
        replicas than there are targets or the data would not fit on the remaining targets. Requires `ais-admin:ManageNodes`.
      parameters:
        - name: force
          in: query
          description: Skip the redundancy and capacity checks.
          schema: {type: boolean, default: false}
        - {$ref: "#/components/parameters/dryRun"}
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
        Transfers leadership to this node, which must be a live proxy and a voter. Requires `ais-admin:ManageNodes`.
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
      summary: Permanently remove a node from the map
      description: |
        The node must be out or decommissioned. Without `force`, the request is refused (412) if the node may hold the
        only copy of some objects. Requires `ais-admin:ManageNodes`.
      parameters:
        - name: force
          in: query
          description: |
            Treat the node's data as lost and stop waiting for it. The node must not be serving: it is down, out, or
            in maintenance or decommission with an expired lease. With `mountpath`, accept that the disk may hold the
            only copy of some data.
          schema: {type: boolean, default: false}
        - name: mountpath
          in: query
          description: |
            The directory or ID of a lost or disabled disk. Only that disk is forgotten, not the node. Data that has
            no other copy is lost.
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
      summary: Preview the data movement of a decommission
      parameters:
        - {$ref: "#/components/parameters/node"}
      responses:
        "200":
          description: The planned moves.
          content: {application/json: {schema: {$ref: "#/components/schemas/MovePlan"}}}
        "404": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/nodes/{node}/losses:
    get:
      tags: [cluster]
      operationId: showLosses
      summary: Preview the possible data loss from forgetting a node
      description: |
        Lists what the node may hold and the other reachable disks cannot restore, like `lost` of `/v1/cluster/ok-to-stop`.
      parameters:
        - {$ref: "#/components/parameters/node"}
      responses:
        "200":
          description: The slots at risk.
          content: {application/json: {schema: {$ref: "#/components/schemas/Losses"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/cluster/ok-to-stop:
    get:
      tags: [cluster]
      operationId: okToStop
      summary: Check whether nodes or disks can be stopped or destroyed
      description: |
        Asks all targets which replicas and shards they hold. The answer is about this moment, and reserves nothing.
        Requires `ais-admin:ViewCluster`.
      parameters:
        - {name: node, in: query, required: true, schema: {type: string}, description: "Node IDs, separated by commas."}
        - {name: mountpath, in: query, schema: {type: string}, description: "Ask only about this disk of each node, by its directory or ID."}
        - {name: destroy, in: query, schema: {type: boolean}, description: "Judge whether data would be lost, instead of whether it stays available."}
      responses:
        "200":
          description: The answer, also if it is no.
          content: {application/json: {schema: {$ref: "#/components/schemas/StopCheck"}}}
        "403": {$ref: "#/components/responses/Error"}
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
      parameters: [{$ref: "#/components/parameters/unchanged"}]
      summary: Set configuration keys
      description: The values are set atomically. null resets a key to its default. Requires `ais-admin:ChangeConfig`.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/SettingsChange"}}}
      responses:
        "200":
          description: Every key with its new value.
          content: {application/json: {schema: {$ref: "#/components/schemas/Settings"}}}
        "403": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/nodes/{node}/runtime:
    parameters:
      - {$ref: "#/components/parameters/node"}
    get:
      tags: [cluster]
      operationId: getNodeRuntime
      summary: Read the metrics and goroutines of a node
      description: Needs `ais-admin:ViewLogs`.
      responses:
        "200":
          description: The state of the node's process.
          content: {application/json: {schema: {$ref: "#/components/schemas/NodeRuntime"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/nodes/{node}/log:
    parameters:
      - {$ref: "#/components/parameters/node"}
    get:
      tags: [cluster]
      operationId: getLog
      summary: Read a log of a node
      description: Requires `ais-admin:ViewLogs`. To follow a log, pass the cursor of each reply to the next request.
      parameters:
        - name: log
          in: query
          description: The messages of the server, the administrative requests, or all other requests.
          schema: {type: string, enum: [node, audit, requests], default: node}
        - name: severity
          in: query
          description: The lowest severity to return. A request with status 4xx is `warn`, one with 5xx `error`.
          schema: {type: string, enum: [debug, info, warn, error], default: debug}
        - name: cursor
          in: query
          description: Continue after an earlier reply. Without it, the most recent entries are returned.
          schema: {type: string}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: Entries, oldest first.
          content: {application/json: {schema: {$ref: "#/components/schemas/LogPage"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/nodes/{node}/config:
    parameters:
      - {$ref: "#/components/parameters/node"}
    get:
      tags: [cluster]
      operationId: getNodeConfig
      summary: Show the effective configuration of a node
      responses:
        "200":
          description: Every key. A value set on the node overrides the cluster's value.
          content: {application/json: {schema: {$ref: "#/components/schemas/Settings"}}}
        "404": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
    patch:
      tags: [cluster]
      operationId: changeNodeConfig
      parameters: [{$ref: "#/components/parameters/unchanged"}]
      summary: Set configuration keys of a node
      description: |
        The values are set atomically. null resets a key to the cluster's value. Keys of scope `cluster` are refused.
        Requires `ais-admin:ChangeConfig`.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/SettingsChange"}}}
      responses:
        "200":
          description: Every key with its new value.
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
      summary: Attach, detach, disable or enable a disk of a node, or change its pool
      description: |
        `attach` adds a new directory. `detach` and `disable` first move all data off the disk, in the background;
        poll the disk's state to see when they are done. Both are refused (412) for the last disk in service. Without
        `force`, `detach` is also refused if a bucket would then survive no disk failure. `enable` returns a disabled
        or lost disk to service. `pool` puts an enabled disk into the main or capacity pool, and its data moves in the
        background. That is refused (412) for the last main disk of a node, and without `force` if the main pool
        would be too small for the node's replicas. `accept-loss` serves the keys again that damage to a disk has put in
        doubt, and is refused (412) if there are none. `check-replacement` changes nothing. It fails unless the
        directory of a lost or disabled disk holds a new one, which could be attached once the old one is forgotten. A node
        with release 0.7.0 is not checked. Any node accepts the request. Requires `ais-admin:ManageDisks`.
      parameters:
        - {$ref: "#/components/parameters/node"}
        - name: verb
          in: path
          required: true
          schema: {type: string, enum: [attach, detach, disable, enable, pool, accept-loss, check-replacement]}
        - {$ref: "#/components/parameters/dryRun"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/MountpathChange"}}}
      responses:
        "200":
          description: The node's disks after the change.
          content: {application/json: {schema: {$ref: "#/components/schemas/Mountpaths"}}}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "412": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/xactions:
    get:
      tags: [jobs]
      operationId: listXactions
      summary: List jobs
      description: Returns all unfinished jobs and the most recently finished ones, in order of creation.
      parameters:
        - name: kind
          in: query
          description: Only jobs of this kind. A name that is neither a known kind nor that of a recorded job is refused.
          schema: {type: string}
        - name: state
          in: query
          description: Only jobs in this state. `active` selects jobs that are unfinished or finished within rebalance.quiescent.
          schema: {type: string, enum: [active, pending, assigned, running, completed, failed, aborted, stuck, duplicate]}
        - name: node
          in: query
          description: Only jobs that run on this node, wholly or in part, or that operate on it.
          schema: {type: string}
        - name: candidates
          in: query
          description: Also return detected work that has no job yet, as reported by the primary.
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
      summary: Start or preview a job
      description: |
        `/v1/xactions/kinds` lists the kinds and their parameters. `rebalance` creates a map version with unchanged
        placement, so that every target rechecks its slots and backfills missing replicas. It replaces a running
        rebalance, and runs even if `rebalance.enabled` is false. A job that is identical to an unfinished job, or to
        one that ended a few seconds ago, becomes its `duplicate`. Requires `ais-admin:ManageJobs`.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/XactionStart"}}}
      responses:
        "200":
          description: For a dry run, the planned moves. For a key that was used before, the existing job.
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
      summary: Stop a job
      description: |
        After a rebalance is stopped, data that it has not moved is read from its old location, and the next rebalance
        continues the work. Stopping a stopped job succeeds. Requires `ais-admin:ManageJobs`.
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
        A stream of server-sent events. `progress` reports each advance and `end` is the last event; both carry an
        Xaction. If the job can no longer be followed, the last event is `error`, which carries an ErrorReply. A
        stream that ends in any other way was interrupted: reconnect.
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
      summary: Exchange a message of the join handshake
      description: |
        Used by a joining node to obtain its certificate. Both sides prove that they know the cluster secret, so the
        request needs no access key.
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
      summary: Create a bearer token for the access key that signs this request
      description: A token cannot be used to create another token.
      requestBody:
        required: false
        content: {application/json: {schema: {$ref: "#/components/schemas/TokenRequest"}}}
      responses:
        "201":
          description: "The token, to be sent as `Authorization: Bearer TOKEN`."
          content: {application/json: {schema: {$ref: "#/components/schemas/Token"}}}
        "403": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/whoami:
    get:
      tags: [users]
      operationId: whoAmI
      summary: Show the caller, and what it may administer
      responses:
        "200":
          description: The caller.
          content: {application/json: {schema: {$ref: "#/components/schemas/Caller"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/whoami/folders:
    get:
      tags: [users]
      operationId: listFolders
      summary: List the buckets and folders that policies name for the caller
      description: >
        These are the places that the caller may list and that its own policies spell out, or that a bucket policy gives it by name or
        through a variable. At most 100 are returned for each bucket. No permission is needed, but a Deny of `s3:ListAllMyBuckets` applies.
      responses:
        "200":
          description: The folders, by bucket and prefix.
          content: {application/json: {schema: {$ref: "#/components/schemas/FolderList"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/users:
    get:
      tags: [users]
      operationId: listUsers
      summary: List users by name
      description: Reading users, groups and policies requires `ais-admin:ViewUsers`, and changing them `ais-admin:Administer`.
      parameters:
        - {name: all, in: query, description: Also the users of identity providers., schema: {type: boolean}}
      responses:
        "200":
          description: The users.
          content: {application/json: {schema: {$ref: "#/components/schemas/UserList"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [users]
      operationId: createUser
      summary: Create a user with one access key
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/UserCreate"}}}
      responses:
        "201":
          description: The user. The secret key is returned only in this response.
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
      parameters: [{$ref: "#/components/parameters/unchanged"}]
      summary: Change a user
      description: For `root`, only the ID, display name and email address can be changed.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/UserChange"}}}
      responses:
        "200":
          description: The updated user.
          content: {application/json: {schema: {$ref: "#/components/schemas/User"}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [users]
      operationId: deleteUser
      parameters: [{$ref: "#/components/parameters/unchanged"}]
      summary: Remove a user and its access keys
      description: Root becomes the owner of the user's buckets and objects.
      responses:
        "204": {description: Deleted.}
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
      parameters: [{$ref: "#/components/parameters/unchanged"}]
      summary: Create a group or replace its policies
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
      parameters: [{$ref: "#/components/parameters/unchanged"}]
      summary: Remove a group that has no members
      responses:
        "204": {description: Deleted.}
        default: {$ref: "#/components/responses/Error"}
  /v1/keys:
    get:
      tags: [users]
      operationId: listKeys
      summary: List access keys
      description: Without `ais-admin:ViewUsers`, only the caller's own keys.
      parameters:
        - {name: user, in: query, description: Only the keys of this user., schema: {type: string}}
        - {name: all, in: query, description: Also the keys of identity providers' users., schema: {type: boolean}}
      responses:
        "200":
          description: The keys, without their secrets.
          content: {application/json: {schema: {$ref: "#/components/schemas/AccessKeyList"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [users]
      operationId: createKey
      summary: Create an access key for a user
      description: |
        Users manage their own keys, unless their credentials have a key policy or a session policy. Such a new key is
        generated, and must not outlive the credentials that sign the request. Other users' keys require
        `ais-admin:Administer`, and root's keys a root key.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/AccessKeyCreate"}}}
      responses:
        "201":
          description: The key. The secret key is returned only in this response.
          content: {application/json: {schema: {$ref: "#/components/schemas/AccessKey"}}}
        "409": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /v1/keys/{key}:
    parameters:
      - {name: key, in: path, required: true, schema: {type: string}}
      - name: cascade
        in: query
        schema: {type: boolean}
        description: Whether the keys that were created with this one are disabled or removed with it. By default they outlast only a rotation.
    patch:
      tags: [users]
      operationId: changeKey
      summary: Disable or enable an access key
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
        "204": {description: Deleted.}
        default: {$ref: "#/components/responses/Error"}
  /v1/keys/{key}/rotate:
    parameters:
      - {name: key, in: path, required: true, schema: {type: string}}
    post:
      tags: [users]
      operationId: rotateKey
      parameters:
        - name: cascade
          in: query
          description: Whether to remove the keys that were created with this one. If there are any, a request without it gets 409.
          schema: {type: boolean}
      summary: Replace an access key by a new one with the same policy
      requestBody:
        required: false
        content: {application/json: {schema: {$ref: "#/components/schemas/AccessKeyRotation"}}}
      responses:
        "201":
          description: The new key. The secret key is returned only in this response.
          content: {application/json: {schema: {$ref: "#/components/schemas/AccessKey"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/access:
    get:
      tags: [users]
      operationId: checkAccess
      summary: Check whether a user has a permission
      description: Requires `ais-admin:ViewUsers`, and `s3:GetObjectTagging` if the answer depends on the object.
      parameters:
        - {name: user, in: query, required: true, schema: {type: string}, description: "A name, an access key, or `*` for an anonymous caller."}
        - {name: action, in: query, required: true, schema: {type: string}, example: "s3:GetObject"}
        - {name: bucket, in: query, schema: {type: string}}
        - {name: key, in: query, schema: {type: string}, description: "For a listing, its prefix."}
        - {name: context, in: query, schema: {type: string}, description: "Values of condition keys, themselves encoded as a query."}
      responses:
        "200":
          description: The answer, also if it is no.
          content: {application/json: {schema: {$ref: "#/components/schemas/AccessCheck"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/policies:
    get:
      tags: [users]
      operationId: listPolicies
      summary: List identity policies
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
      parameters: [{$ref: "#/components/parameters/unchanged"}]
      summary: Create or replace a policy
      requestBody:
        required: true
        description: An AWS IAM policy document, without principals.
        content: {application/json: {schema: {type: object}}}
      responses:
        "200":
          description: The policy.
          content: {application/json: {schema: {$ref: "#/components/schemas/PolicyDocument"}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [users]
      operationId: deletePolicy
      parameters: [{$ref: "#/components/parameters/unchanged"}]
      summary: Remove a policy that is not attached to a user or group
      responses:
        "204": {description: Deleted.}
        default: {$ref: "#/components/responses/Error"}
  /v1/identity:
    get:
      tags: [identity]
      operationId: listIdentityProviders
      summary: List identity providers, without their secrets
      responses:
        "200":
          description: All identity providers.
          content: {application/json: {schema: {$ref: "#/components/schemas/IdentityProviderList"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [identity]
      operationId: createIdentityProvider
      summary: Define an identity provider
      description: The node first contacts the provider. If that fails, the status is 400.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/IdentityProviderCreate"}}}
      responses:
        "201":
          description: The provider.
          content: {application/json: {schema: {$ref: "#/components/schemas/IdentityProvider"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/identity/{provider}:
    parameters:
      - {name: provider, in: path, required: true, schema: {type: string}}
    delete:
      tags: [identity]
      operationId: deleteIdentityProvider
      summary: Remove an identity provider, and end the credentials of its users
      responses:
        "204": {description: Deleted.}
        default: {$ref: "#/components/responses/Error"}
  /v1/identity/{provider}/logins:
    parameters:
      - {name: provider, in: path, required: true, schema: {type: string}}
    delete:
      tags: [identity]
      operationId: revokeLogins
      summary: End the temporary credentials of a provider's users
      parameters:
        - {name: user, in: query, schema: {type: string}, description: "Only those of this user, named without the provider."}
      responses:
        "204": {description: Revoked.}
        default: {$ref: "#/components/responses/Error"}
  /v1/login:
    get:
      tags: [identity]
      operationId: listLoginChoices
      summary: List the providers at which people can sign in
      security: []
      responses:
        "200":
          description: The providers.
          content: {application/json: {schema: {$ref: "#/components/schemas/LoginChoices"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [identity]
      operationId: completeLogin
      summary: Exchange a code, a device code or a password for temporary credentials
      security: []
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/LoginProof"}}}
      responses:
        "200":
          description: The credentials, or a request to poll again.
          content: {application/json: {schema: {$ref: "#/components/schemas/Login"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/login/begin:
    post:
      tags: [identity]
      operationId: beginLogin
      summary: Start a sign-in at an OpenID Connect provider
      security: []
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/LoginBegin"}}}
      responses:
        "200":
          description: Where the person signs in, and what the client must keep.
          content: {application/json: {schema: {$ref: "#/components/schemas/LoginStart"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/remotes:
    get:
      tags: [remotes]
      operationId: listRemotes
      summary: List remotes, without their keys
      responses:
        "200":
          description: All remotes.
          content: {application/json: {schema: {$ref: "#/components/schemas/RemoteList"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [remotes]
      operationId: createRemote
      summary: Define a remote
      description: The node first tries the keys. If the remote rejects them or is unreachable, the status is 400.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/RemoteCreate"}}}
      responses:
        "201":
          description: The remote.
          content: {application/json: {schema: {$ref: "#/components/schemas/Remote"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/remotes/{remote}:
    parameters:
      - {name: remote, in: path, required: true, schema: {type: string}}
    delete:
      tags: [remotes]
      operationId: deleteRemote
      summary: Remove a remote that no bucket or unfinished job uses
      responses:
        "204": {description: Deleted.}
        default: {$ref: "#/components/responses/Error"}
  /v1/remotes/{remote}/buckets:
    parameters:
      - {name: remote, in: path, required: true, schema: {type: string}}
    get:
      tags: [remotes]
      operationId: listRemoteBuckets
      summary: List the buckets of a remote
      description: Requires `ais-admin:Administer`.
      responses:
        "200":
          description: What the remote has answered.
          content: {application/json: {schema: {$ref: "#/components/schemas/RemoteBucketList"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/remotes/{remote}/buckets/{source}:
    parameters:
      - {name: remote, in: path, required: true, schema: {type: string}}
      - {name: source, in: path, required: true, schema: {type: string}}
    get:
      tags: [remotes]
      operationId: getRemoteBucket
      summary: Read the settings of a bucket of a remote
      description: Requires `ais-admin:Administer`.
      responses:
        "200":
          description: What the remote has answered.
          content: {application/json: {schema: {$ref: "#/components/schemas/RemoteBucket"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/remotes/{remote}/buckets/{source}/versions:
    parameters:
      - {name: remote, in: path, required: true, schema: {type: string}}
      - {name: source, in: path, required: true, schema: {type: string}}
    get:
      tags: [remotes]
      operationId: listRemoteVersions
      summary: List what an import would copy
      description: Requires `ais-admin:Administer`.
      parameters:
        - {name: cursor, in: query, schema: {type: string}, description: The field `next` of the previous page.}
      responses:
        "200":
          description: What the remote has answered.
          content: {application/json: {schema: {$ref: "#/components/schemas/RemoteVersionPage"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/remotes/{remote}/users:
    parameters:
      - {name: remote, in: path, required: true, schema: {type: string}}
    get:
      tags: [remotes]
      operationId: getRemoteUsers
      summary: Export the users and keys of a MinIO server
      description: Requires a root key. The remote's own secret key is removed.
      responses:
        "200":
          description: What the remote has answered.
          content: {application/json: {schema: {$ref: "#/components/schemas/RemoteUsers"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/remotes/{remote}/ledger:
    parameters:
      - {name: remote, in: path, required: true, schema: {type: string}}
    get:
      tags: [remotes]
      operationId: getImportLedger
      summary: Show what imports from a remote have written of users, groups, policies and keys
      responses:
        "200":
          description: All entries.
          content: {application/json: {schema: {$ref: "#/components/schemas/ImportLedger"}}}
        default: {$ref: "#/components/responses/Error"}
    patch:
      tags: [remotes]
      operationId: changeImportLedger
      summary: Change entries of that ledger
      description: An empty value removes an entry.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ImportLedger"}}}
      responses:
        "200":
          description: The entries of the request, which are now stored.
          content: {application/json: {schema: {$ref: "#/components/schemas/ImportLedger"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/remotes/{remote}/settings:
    parameters:
      - {name: remote, in: path, required: true, schema: {type: string}}
    get:
      tags: [remotes]
      operationId: getSiteSettings
      summary: Show whether users and bucket settings reach a remote
      responses:
        "200":
          description: The status.
          content: {application/json: {schema: {$ref: "#/components/schemas/SiteSettings"}}}
        default: {$ref: "#/components/responses/Error"}
    put:
      tags: [remotes]
      operationId: startSiteSettings
      summary: Carry users and bucket settings to another ais cluster
      description: Each request starts a comparison, to which its options apply. The state is `syncing` until that has ended.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/SiteSettingsRequest"}}}
      responses:
        "200":
          description: The status.
          content: {application/json: {schema: {$ref: "#/components/schemas/SiteSettings"}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [remotes]
      operationId: stopSiteSettings
      summary: Stop carrying users and bucket settings
      responses:
        "204": {description: Stopped. The remote keeps what it has received.}
        default: {$ref: "#/components/responses/Error"}
  /v1/site-settings:
    get:
      tags: [remotes]
      operationId: getSettingsInventory
      summary: Describe the users and bucket settings to a cluster that sends its own
      parameters:
        - {name: from, in: query, required: true, schema: {type: string}, description: The id of the sending cluster.}
      responses:
        "200":
          description: The digests of all items.
          content: {application/json: {schema: {$ref: "#/components/schemas/SiteEnvelope"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [remotes]
      operationId: receiveSetting
      summary: Apply one change from another cluster
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/SiteEnvelope"}}}
      responses:
        "204": {description: Applied.}
        default: {$ref: "#/components/responses/Error"}
  /v1/devices:
    get:
      tags: [devices]
      operationId: listDevices
      summary: List block devices
      responses:
        "200":
          description: All devices.
          content: {application/json: {schema: {$ref: "#/components/schemas/DeviceList"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      tags: [devices]
      operationId: createDevice
      summary: Create a block device, empty or as a clone of a snapshot
      description: A clone is in the state `cloning` until a job has copied its source.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/DeviceCreate"}}}
      responses:
        "201":
          description: The device.
          content: {application/json: {schema: {$ref: "#/components/schemas/Device"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/devices/{device}:
    parameters:
      - {name: device, in: path, required: true, schema: {type: string}}
    get:
      tags: [devices]
      operationId: getDevice
      summary: Show a block device with its sessions
      responses:
        "200":
          description: The device.
          content: {application/json: {schema: {$ref: "#/components/schemas/Device"}}}
        default: {$ref: "#/components/responses/Error"}
    patch:
      tags: [devices]
      operationId: changeDevice
      parameters: [{$ref: "#/components/parameters/unchanged"}]
      summary: Grow a block device, change its access rules, or accept a loss
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/DeviceChange"}}}
      responses:
        "200":
          description: The device.
          content: {application/json: {schema: {$ref: "#/components/schemas/Device"}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      tags: [devices]
      operationId: deleteDevice
      summary: Remove a block device
      description: I/O ends at once. The device is in the state `removing` until a job has deleted its contents.
      parameters:
        - name: force
          in: query
          description: Remove it even if it has sessions or snapshots.
          schema: {type: boolean, default: false}
      responses:
        "204": {description: The removal has begun.}
        default: {$ref: "#/components/responses/Error"}
  /v1/devices/{device}/snapshots:
    parameters:
      - {name: device, in: path, required: true, schema: {type: string}}
    post:
      tags: [devices]
      operationId: createSnapshot
      summary: Take a snapshot of a block device
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/DeviceSnapshotCreate"}}}
      responses:
        "201":
          description: The device.
          content: {application/json: {schema: {$ref: "#/components/schemas/Device"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/devices/{device}/snapshots/{snapshot}/rollback:
    parameters:
      - {name: device, in: path, required: true, schema: {type: string}}
      - {name: snapshot, in: path, required: true, schema: {type: string}}
    post:
      tags: [devices]
      operationId: rollbackDevice
      summary: Return a block device to a snapshot
      description: The device gets the content and size of the snapshot. All snapshots stay. Data that is in none of them is lost.
      parameters:
        - name: force
          in: query
          description: Roll back even if the device has sessions, and close them.
          schema: {type: boolean, default: false}
      responses:
        "200":
          description: The device.
          content: {application/json: {schema: {$ref: "#/components/schemas/Device"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/devices/{device}/snapshots/{snapshot}:
    parameters:
      - {name: device, in: path, required: true, schema: {type: string}}
      - {name: snapshot, in: path, required: true, schema: {type: string}}
    delete:
      tags: [devices]
      operationId: deleteSnapshot
      summary: Remove a snapshot
      parameters:
        - name: force
          in: query
          description: Remove it even if it has sessions.
          schema: {type: boolean, default: false}
      responses:
        "204": {description: Deleted.}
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
      description: |
        AWS Signature Version 4: `curl --aws-sigv4 aws:amz:us-east-1:s3 --user KEY:SECRET`. Presigned URLs are also
        accepted.
    token:
      type: http
      scheme: bearer
  parameters:
    latest: {name: latest, in: query, description: A cached bucket compares its copy with the backend first., schema: {type: boolean}}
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
      description: |
        List only entries after this one; pass `next` from the previous page. A common prefix from the previous page
        skips all keys below it.
      schema: {type: string}
    limit:
      name: limit
      in: query
      description: Maximum number of entries in the page.
      schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}
    dryRun:
      name: dry_run
      in: query
      description: |
        Change nothing, and return the refusal or the Ais-Warning headers that the request would get. For a disk, only
        `detach` and `disable` without `force` accept it.
      schema: {type: boolean, default: false}
    version:
      name: version
      in: query
      description: Version ID. The default is the current version.
      schema: {type: string}
    unchanged:
      name: If-Match
      in: header
      description: The `etag` that was read, or `"none"` for what must not exist yet. If it differs, the reply is 412 with the current `ETag`.
      schema: {type: string}
    ifMatch:
      name: If-Match
      in: header
      description: Proceed only if the object has one of these ETags, or with `*` if it exists.
      schema: {type: string}
    ifNoneMatch:
      name: If-None-Match
      in: header
      description: Proceed only if the object has none of these ETags, or with `*` if it does not exist.
      schema: {type: string}
    ifModifiedSince:
      name: If-Modified-Since
      in: header
      description: Proceed only if the object was modified after this time.
      schema: {type: string}
    ifUnmodifiedSince:
      name: If-Unmodified-Since
      in: header
      description: Proceed only if the object was not modified after this time.
      schema: {type: string}
  responses:
    Changed:
      description: The change was applied.
      content: {application/json: {schema: {$ref: "#/components/schemas/Changed"}}}
    Error:
      description: |
        An error. A 503 response has a Retry-After header; 401 means that credentials are missing.
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorReply"}}}
  schemas:
    Performance:
      type: object
      additionalProperties: false
      required: [nodes]
      properties:
        nodes: {type: array, items: {$ref: "#/components/schemas/NodeCounters"}}
    Top:
      type: object
      additionalProperties: false
      required: [seconds, total, users, buckets, clients, requests, disks, links, failures, missing]
      properties:
        seconds: {type: number, description: The time that the figures cover.}
        total: {$ref: "#/components/schemas/Load"}
        users: {type: array, description: Busiest first. 64 KiB count as one more request., items: {$ref: "#/components/schemas/Load"}}
        buckets: {type: array, items: {$ref: "#/components/schemas/Load"}}
        clients: {type: array, items: {$ref: "#/components/schemas/Load"}}
        requests: {type: array, description: Slowest first., items: {$ref: "#/components/schemas/SlowRequest"}}
        disks: {type: array, description: The I/O operations of `node` on the mountpath `name`., items: {$ref: "#/components/schemas/Load"}}
        links: {type: array, description: The requests that `node` has forwarded to the node `name`., items: {$ref: "#/components/schemas/Load"}}
        failures: {type: array, description: Most common first., items: {$ref: "#/components/schemas/FailureCause"}}
        missing: {type: array, description: The nodes that gave no figures., items: {type: string}}
    NodeRuntime:
      type: object
      additionalProperties: false
      required: [metrics, goroutines]
      properties:
        metrics: {type: string, description: In the text format of Prometheus.}
        goroutines: {type: string, description: Their stacks without arguments.}
    Load:
      type: object
      additionalProperties: false
      required: [name, requests, errors, received_bytes, sent_bytes, mean_seconds]
      properties:
        name: {type: string}
        node: {type: string}
        requests: {type: integer, format: int64}
        errors: {type: integer, format: int64, description: "Replies from status 400 on. For a disk or link, only the cluster's faults."}
        received_bytes: {type: integer, format: int64}
        sent_bytes: {type: integer, format: int64}
        mean_seconds: {type: number}
    SlowRequest:
      type: object
      additionalProperties: false
      required: [time, node, request_id, operation, user, client, bucket, status, bytes, seconds, waited_for]
      properties:
        time: {type: string, format: date-time}
        node: {type: string, description: The node that the client connected to.}
        request_id: {type: string}
        operation: {type: string}
        user: {type: string}
        client: {type: string}
        bucket: {type: string}
        status: {type: integer}
        bytes: {type: integer, format: int64}
        seconds: {type: number}
        waited_for: {type: string, description: As in the request log.}
    FailureCause:
      type: object
      description: The requests to one node that have failed for one fault of the cluster.
      additionalProperties: false
      required: [node, cause, requests]
      properties:
        node: {type: string}
        cause: {type: string}
        requests: {type: integer, format: int64}
        example: {type: string, description: One of their errors.}
    PerformanceHistory:
      type: object
      additionalProperties: false
      required: [interval_seconds, samples, missing]
      properties:
        interval_seconds: {type: integer}
        samples: {type: array, description: Oldest first., items: {$ref: "#/components/schemas/PerformanceSample"}}
        missing: {type: array, description: The nodes that gave no history., items: {type: string}}
    PerformanceSample:
      type: object
      description: Rates per second during one interval.
      additionalProperties: false
      required: [time, requests, server_errors, received_bytes, sent_bytes]
      properties:
        time: {type: string, format: date-time, description: The end of the interval.}
        requests: {type: number}
        server_errors: {type: number}
        received_bytes: {type: number}
        sent_bytes: {type: number}
        median_seconds: {type: number, description: Absent if no request finished.}
        p99_seconds: {type: number}
    NodeCounters:
      type: object
      additionalProperties: false
      required: [node, uptime_seconds, requests, client_errors, server_errors, received_bytes, sent_bytes, latency_seconds]
      properties:
        node: {type: string}
        error: {type: string, description: Why the node gave no counters.}
        started: {type: string, format: date-time, description: Changes when the counters are reset.}
        uptime_seconds: {type: number}
        requests: {type: integer, format: int64}
        client_errors: {type: integer, format: int64, description: Replies with status 4xx.}
        server_errors: {type: integer, format: int64, description: Replies with status 5xx.}
        received_bytes: {type: integer, format: int64}
        sent_bytes: {type: integer, format: int64}
        latency_seconds: {type: number, description: Sum over all requests.}
        latency:
          type: array
          description: A histogram that is not cumulative. The last bucket also counts all slower requests.
          items:
            type: object
            additionalProperties: false
            required: [up_to_seconds, requests]
            properties:
              up_to_seconds: {type: number}
              requests: {type: integer, format: int64}
    LogPage:
      type: object
      additionalProperties: false
      required: [entries, cursor]
      properties:
        entries: {type: array, items: {$ref: "#/components/schemas/LogEntry"}}
        cursor: {type: string}
        more: {type: boolean, description: The log already has entries after the cursor.}
        missed: {type: boolean, description: Entries after the given cursor are no longer available.}
    LogEntry:
      type: object
      additionalProperties: false
      required: [time, severity]
      properties:
        time: {type: string, format: date-time}
        severity: {type: string}
        message: {type: string, description: Only in the node log.}
        fields: {type: object, additionalProperties: {type: string}, description: Only in the node log.}
        record: {type: object, additionalProperties: true, description: A line of the audit log or the request log.}
    User:
      type: object
      additionalProperties: false
      required: [name, id, display_name, arn, groups, policies, keys]
      properties:
        name: {type: string}
        etag: {type: string, description: For `If-Match`.}
        id: {type: string, description: "The canonical ID, which identifies owners and grantees."}
        display_name: {type: string}
        email: {type: string}
        arn: {type: string, description: The name of the user in policy documents.}
        groups: {type: array, items: {type: string}}
        policies: {type: array, items: {type: string}, description: Names of the attached policies.}
        inline: {type: object, additionalProperties: {type: object}, description: Inline policies by name.}
        keys: {type: array, items: {type: string}, description: The user's access keys.}
        created: {type: string, format: date-time}
        quota_bytes: {type: integer, format: int64, minimum: 0, description: Limits the sum of the buckets that the user owns; 0 is no limit.}
        quota_objects: {type: integer, format: int64, minimum: 0}
        usage: {$ref: "#/components/schemas/UserUsage"}
        disabled: {type: boolean, description: None of the user's credentials works.}
        provider: {type: string, description: The identity provider of a user who signs on.}
        signed_in: {type: boolean}
        last_sign_in: {type: string, format: date-time}
        buckets: {type: array, items: {type: string}, description: The buckets that the user owns. Set when one user is read.}
        named_by: {type: array, items: {type: string}, description: The buckets whose policy or ACL names the user or one of its groups. Set when one user is read.}
        applied:
          type: array
          description: The policies of the user and its groups. Set when one user is read.
          items:
            type: object
            additionalProperties: false
            required: [name, document]
            properties:
              name: {type: string}
              group: {type: string}
              inline: {type: boolean}
              document: {type: object}
    UserCreate:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {type: string}
        id: {type: string, description: Generated if omitted.}
        display_name: {type: string, description: Defaults to the name.}
        email: {type: string}
        policies: {type: array, items: {type: string}, description: "Defaults to `ownbuckets`, which lets the user create buckets and gives full access to them."}
        groups: {type: array, items: {type: string}}
        access_key: {type: string, description: "Generated, together with the secret key, if omitted."}
        secret_key: {type: string}
        quota_bytes: {type: integer, format: int64, minimum: 0, description: Limits the sum of the buckets that the user owns; 0 is no limit.}
        quota_objects: {type: integer, format: int64, minimum: 0}
        disabled: {type: boolean, description: None of the user's credentials works.}
    UserCreated:
      type: object
      additionalProperties: false
      required: [name, id, display_name, arn, groups, policies, keys, access_key, secret_key]
      properties:
        name: {type: string}
        etag: {type: string, description: For `If-Match`.}
        id: {type: string, description: "The canonical ID, which identifies owners and grantees."}
        display_name: {type: string}
        email: {type: string}
        arn: {type: string, description: The name of the user in policy documents.}
        groups: {type: array, items: {type: string}}
        policies: {type: array, items: {type: string}, description: Names of the attached policies.}
        inline: {type: object, additionalProperties: {type: object}, description: Inline policies by name.}
        keys: {type: array, items: {type: string}, description: The user's access keys.}
        created: {type: string, format: date-time}
        access_key: {type: string}
        secret_key: {type: string}
        quota_bytes: {type: integer, format: int64, minimum: 0, description: Limits the sum of the buckets that the user owns; 0 is no limit.}
        quota_objects: {type: integer, format: int64, minimum: 0}
        usage: {$ref: "#/components/schemas/UserUsage"}
        disabled: {type: boolean, description: None of the user's credentials works.}
    UserChange:
      type: object
      additionalProperties: false
      properties:
        force: {type: boolean, description: "Take PROVIDER:NAME as it is, also if nobody has signed in under it."}
        id: {type: string, description: Can be changed only for root.}
        display_name: {type: string}
        email: {type: string}
        groups: {type: array, items: {type: string}}
        policies: {type: array, items: {type: string}}
        inline: {type: object, additionalProperties: {type: object, nullable: true}, description: Inline policies to set; null removes one.}
        quota_bytes: {type: integer, format: int64, minimum: 0, description: Limits the sum of the buckets that the user owns; 0 is no limit.}
        quota_objects: {type: integer, format: int64, minimum: 0}
        disabled: {type: boolean, description: None of the user's credentials works.}
    UserUsage:
      type: object
      description: The sum of the buckets that a user with a quota owns.
      additionalProperties: false
      required: [bytes, objects, approximate, over_quota]
      properties:
        bytes: {type: integer, format: int64, description: Of all versions and open uploads.}
        objects: {type: integer, format: int64}
        approximate: {type: boolean}
        over_quota: {type: boolean}
    Folder:
      type: object
      additionalProperties: false
      required: [bucket, prefix]
      properties:
        bucket: {type: string}
        prefix: {type: string, description: Empty for the whole bucket.}
    FolderActions:
      type: object
      additionalProperties: false
      required: [actions]
      properties:
        actions: {type: array, items: {type: string}}
    FolderList:
      type: object
      additionalProperties: false
      required: [folders]
      properties:
        folders: {type: array, items: {$ref: "#/components/schemas/Folder"}}
    Caller:
      type: object
      additionalProperties: false
      required: [user, id, arn, access_key, root, actions, own_keys]
      properties:
        user: {type: string}
        id: {type: string}
        arn: {type: string}
        access_key: {type: string}
        root: {type: boolean}
        actions: {type: array, items: {type: string}, description: "The caller's actions of administration, such as `ais-admin:ViewCluster`."}
        own_keys: {type: boolean, description: The caller may manage the access keys of its user.}
        expires: {type: string, format: date-time, description: When the credentials stop working.}
        quota_bytes: {type: integer, format: int64, minimum: 0, description: Limits the sum of the buckets that the user owns; 0 is no limit.}
        quota_objects: {type: integer, format: int64, minimum: 0}
        usage: {$ref: "#/components/schemas/UserUsage"}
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
        etag: {type: string, description: For `If-Match`.}
        policies: {type: array, items: {type: string}}
        members: {type: array, items: {type: string}}
        inline: {type: object, additionalProperties: {type: object}, description: Inline policies by name.}
        disabled: {type: boolean, description: The members are denied everything.}
    GroupChange:
      type: object
      additionalProperties: false
      properties:
        disabled: {type: boolean, description: It stays if this is absent.}
        policies: {type: array, nullable: true, items: {type: string}}
        inline: {type: object, additionalProperties: {type: object, nullable: true}, description: Inline policies to set; null removes one.}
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
        secret_key: {type: string, description: Returned only when the key is created.}
        user: {type: string}
        disabled: {type: boolean}
        created: {type: string, format: date-time}
        expires: {type: string, format: date-time, description: When the key stops working.}
        policy: {type: object, description: "An AWS IAM policy document. The key may do what both it and the user's permissions allow."}
        expired: {type: boolean}
        parent: {type: string, description: The key with which its user has created it.}
        provider: {type: string, description: The identity provider of its user.}
        suspended: {type: boolean, description: "Its user or an ancestor is disabled, or its sign-in is suspended."}
        replaces: {type: array, items: {type: string}, description: Keys that were rotated into this one.}
        successor: {type: string, description: "In a listing, the newer key because of which the descendants of this key outlast it."}
    AccessKeyRotation:
      type: object
      additionalProperties: false
      properties:
        grace: {type: string, description: "How long the old key keeps working, such as `1h`. Without it, the old key is removed at once."}
        expires: {type: string, format: date-time, description: The expiry of the new key. Defaults to that of the old key.}
    AccessKeyCreate:
      type: object
      additionalProperties: false
      properties:
        user: {type: string, description: Defaults to the caller. Root must name a user.}
        access_key: {type: string, description: "Generated, together with the secret key, if omitted."}
        secret_key: {type: string}
        expires: {type: string, format: date-time, description: When the key stops working.}
        policy: {type: object, description: "An AWS IAM policy document. The key may do what both it and the user's permissions allow."}
    AccessKeyChange:
      type: object
      additionalProperties: false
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
        etag: {type: string, description: For `If-Match`.}
        document: {type: object, description: An AWS IAM policy document.}
        canned: {type: boolean, description: The policy is built in and cannot be changed.}
    Remote:
      type: object
      additionalProperties: false
      required: [name, url, created, used_by]
      properties:
        name: {type: string}
        url: {type: string}
        region: {type: string}
        ca: {type: string, description: PEM certificates.}
        created: {type: string, format: date-time}
        used_by: {type: array, items: {type: string}, description: "The buckets, unfinished jobs and site settings that refer to it."}
        anonymous: {type: boolean}
        has_session_token: {type: boolean}
        web_identity_file: {type: string}
        role_arn: {type: string}
        sts_url: {type: string}
        virtual_host: {type: boolean}
        proxy: {type: string}
        has_proxy_login: {type: boolean}
    IdentityRule:
      type: object
      additionalProperties: false
      required: [match]
      properties:
        match: {type: object, additionalProperties: {type: string}, description: "Each claim needs a value that matches its pattern, in which * is any text."}
        groups: {type: array, items: {type: string}}
        policies: {type: array, items: {type: string}}
    IdentityProviderCreate:
      type: object
      additionalProperties: false
      required: [name, kind, url]
      properties:
        name: {type: string}
        kind: {type: string, enum: [oidc, ldap]}
        url: {type: string, description: "The issuer; or ldaps://HOST, or ldap://HOST for StartTLS."}
        ca: {type: string, description: "PEM certificates to trust instead of the system's."}
        rules: {type: array, items: {$ref: "#/components/schemas/IdentityRule"}}
        variables: {type: object, additionalProperties: {type: string}, description: "The claim of each policy variable aws:PrincipalTag/NAME."}
        session_max: {type: string, description: "The longest life of credentials, 15m to 12h. Default 12h."}
        key_max: {type: string, description: "The longest life of people's access keys, 1h to 365d. Default: that of their sign-in."}
        quota_bytes: {type: integer, format: int64, minimum: 0, description: "For each user, the limit on the sum of the buckets that the user owns; 0 is no limit."}
        quota_objects: {type: integer, format: int64, minimum: 0}
        client_id: {type: string, description: "OpenID Connect. Without it, only the tokens of workloads are accepted."}
        audiences: {type: array, items: {type: string}, description: "OpenID Connect. Accepted beside the client id."}
        scopes: {type: array, items: {type: string}, description: "OpenID Connect. Default openid, profile and email."}
        name_claim: {type: string, description: "OpenID Connect. Default sub."}
        bind_dn: {type: string, description: "LDAP. The account that searches. Default anonymous."}
        user_base: {type: string, description: "LDAP. Required."}
        user_attribute: {type: string, description: "LDAP. Default uid."}
        user_filter: {type: string, description: "LDAP. What a user's entry must also match."}
        group_base: {type: string, description: "LDAP. Needed for the claim groups."}
        group_filter: {type: string, description: "LDAP. With {dn} or {name}."}
        recheck: {type: string, description: "LDAP. How often signed-in users are looked up, 1s to 1h. Default 1m."}
        secret: {type: string, description: "The client secret or bind password. If omitted, a replaced provider keeps its secret unless the URL or account changes."}
        force: {type: boolean, description: Replace a provider of this name.}
    IdentityProvider:
      type: object
      additionalProperties: false
      required: [name, kind, url, has_secret, signed_in, created]
      properties:
        name: {type: string}
        kind: {type: string, enum: [oidc, ldap]}
        url: {type: string}
        ca: {type: string}
        rules: {type: array, items: {$ref: "#/components/schemas/IdentityRule"}}
        variables: {type: object, additionalProperties: {type: string}}
        session_max: {type: string}
        key_max: {type: string}
        quota_bytes: {type: integer, format: int64, minimum: 0}
        quota_objects: {type: integer, format: int64, minimum: 0}
        client_id: {type: string}
        audiences: {type: array, items: {type: string}}
        scopes: {type: array, items: {type: string}}
        name_claim: {type: string}
        bind_dn: {type: string}
        user_base: {type: string}
        user_attribute: {type: string}
        user_filter: {type: string}
        group_base: {type: string}
        group_filter: {type: string}
        recheck: {type: string}
        has_secret: {type: boolean}
        signed_in: {type: integer, description: Users whose credentials may still be valid.}
        created: {type: string, format: date-time}
    IdentityProviderList:
      type: object
      additionalProperties: false
      required: [providers]
      properties:
        providers: {type: array, items: {$ref: "#/components/schemas/IdentityProvider"}}
    LoginChoice:
      type: object
      additionalProperties: false
      required: [name, kind]
      properties:
        name: {type: string}
        kind: {type: string, enum: [oidc, ldap]}
    LoginChoices:
      type: object
      additionalProperties: false
      required: [providers]
      properties:
        providers: {type: array, items: {$ref: "#/components/schemas/LoginChoice"}}
    LoginBegin:
      type: object
      additionalProperties: false
      required: [provider]
      properties:
        provider: {type: string}
        redirect_uri: {type: string, description: "With it the code flow starts, without it the device flow."}
    LoginStart:
      type: object
      additionalProperties: false
      required: [url]
      properties:
        url: {type: string}
        state: {type: string, description: "The client must check that it comes back with the code."}
        verifier: {type: string}
        user_code: {type: string}
        device_code: {type: string}
        interval_seconds: {type: integer}
        expires_seconds: {type: integer}
    LoginProof:
      type: object
      additionalProperties: false
      required: [provider]
      properties:
        provider: {type: string}
        code: {type: string}
        verifier: {type: string}
        redirect_uri: {type: string}
        device_code: {type: string}
        username: {type: string}
        password: {type: string}
    Login:
      type: object
      additionalProperties: false
      required: [state]
      properties:
        state: {type: string, enum: [done, pending, slow_down], description: "After slow_down, wait five seconds longer between polls."}
        user: {type: string}
        display_name: {type: string}
        access_key: {type: string}
        secret_key: {type: string}
        session_token: {type: string}
        expires: {type: string, format: date-time}
    RemoteCreate:
      type: object
      additionalProperties: false
      description: A remote has both keys, is anonymous, or has a web identity file.
      required: [name, url]
      properties:
        name: {type: string}
        url: {type: string, description: "Scheme, host and port."}
        region: {type: string, description: "If omitted, the remote is asked for the region of each bucket."}
        ca: {type: string, description: PEM certificates to trust instead of the system's.}
        access_key: {type: string}
        secret_key: {type: string}
        force: {type: boolean, description: Replace a remote of this name.}
        anonymous: {type: boolean, description: Send requests without a signature.}
        session_token: {type: string, description: The token of temporary keys.}
        web_identity_file: {type: string, description: "The absolute path of a JWT on each node, which is exchanged for temporary keys. Requires a root key."}
        role_arn: {type: string, description: The role that the web identity assumes.}
        sts_url: {type: string, description: "Where the web identity is exchanged. If omitted, that is Amazon's STS for Amazon S3, and otherwise `url`."}
        virtual_host: {type: boolean, description: Put the bucket in the host name.}
        proxy: {type: string, description: "Scheme, host and port of an HTTP proxy."}
        proxy_login: {type: string, description: "`USER:PASSWORD` for the proxy."}
    SiteSettings:
      type: object
      additionalProperties: false
      required: [remote, state, failed, failed_count, skipped, skipped_count]
      properties:
        remote: {type: string}
        state: {type: string, enum: ["off", syncing, synced, failing]}
        error: {type: string, description: Why the last comparison did not finish.}
        failing_since: {type: string, format: date-time}
        failed: {type: array, items: {$ref: "#/components/schemas/SiteFinding"}, description: The first 100 items that were not carried.}
        failed_count: {type: integer}
        skipped: {type: array, items: {$ref: "#/components/schemas/SiteFinding"}, description: The first 100 items that differ by design.}
        skipped_count: {type: integer}
    SiteFinding:
      type: object
      additionalProperties: false
      required: [item, reason]
      properties:
        item: {type: string, description: Such as user/alice or bucket/photos/cors.}
        reason: {type: string}
    SiteSettingsRequest:
      type: object
      additionalProperties: false
      properties:
        overwrite: {type: array, items: {type: string}, description: "Items to take over from the remote, or `all`."}
        force: {type: boolean, description: Send although this cluster was restored from an older state.}
    SiteEnvelope:
      type: object
      additionalProperties: false
      required: [sealed]
      properties:
        sealed: {type: string, format: byte, description: "A message between clusters, encrypted under the secret key of the request."}
    RemoteBucketList:
      type: object
      required: [buckets, minio]
      properties:
        buckets: {type: array, items: {type: string}}
        minio: {type: boolean}
    RemoteBucket:
      type: object
      required: [settings, unreadable, omissions]
      properties:
        settings: {type: object, additionalProperties: {type: string}, description: "The remote's documents, by S3 subresource. MinIO's quota is `quota`."}
        unreadable: {type: object, additionalProperties: {type: string}, description: Why other settings cannot be read.}
        omissions: {type: array, items: {type: string}, description: What an import cannot read of the objects.}
    RemoteVersionPage:
      type: object
      required: [versions]
      properties:
        versions: {type: array, items: {$ref: "#/components/schemas/RemoteVersion"}}
        next: {type: string, description: The cursor of the next page.}
    RemoteVersion:
      type: object
      required: [name, size, modified]
      properties:
        name: {type: string}
        size: {type: integer, format: int64}
        modified: {type: string, format: date-time}
        deleted: {type: boolean}
        storage_class: {type: string, description: Absent for STANDARD.}
        obstacle: {type: string, description: Why it cannot be imported.}
    RemoteUsers:
      type: object
      required: [export]
      properties:
        export: {type: string, format: byte, description: The zip file that `mc admin cluster iam export` writes.}
        root: {type: string, description: "The parent of root's service accounts, if the remote has root's key."}
        withheld: {type: string, description: "The account whose secret was removed, because it is the remote's own."}
    ImportLedger:
      type: object
      additionalProperties: false
      properties:
        entries: {type: object, additionalProperties: {type: string}, description: "Only `ais import` gives them a meaning."}
    RemoteList:
      type: object
      additionalProperties: false
      required: [remotes]
      properties:
        remotes: {type: array, items: {$ref: "#/components/schemas/Remote"}}
    Device:
      type: object
      additionalProperties: false
      required: [name, state, size, chunk_size, copies, serial, created, target, url, owner, initiators, snapshots]
      properties:
        name: {type: string}
        etag: {type: string, description: For `If-Match`.}
        state: {type: string, enum: [ready, cloning, removing, offline]}
        offline: {type: string, description: Why data may have been lost.}
        source: {type: string, description: "DEVICE@SNAPSHOT, while it is being cloned."}
        size: {type: integer, format: int64}
        used: {type: integer, format: int64, description: "Bytes of one copy, with snapshots. Absent if the targets did not answer."}
        chunk_size: {type: integer}
        copies: {type: integer}
        serial: {type: string}
        created: {type: string, format: date-time}
        target: {type: string, description: The iSCSI name.}
        url: {type: string, description: "iscsi://PORTAL/TARGET/0. Empty while no portal is known."}
        owner: {type: string, description: Id of the node that serves the device. Empty while there is none.}
        initiators: {type: array, items: {type: string}, description: Allowed initiator names. Empty allows all.}
        chap_user: {type: string, description: Absent if the device has no CHAP.}
        chap_secret: {type: string, description: Only in the reply to the request that has generated it.}
        snapshots: {type: array, items: {$ref: "#/components/schemas/DeviceSnapshot"}}
        sessions: {type: array, items: {$ref: "#/components/schemas/DeviceSession"}}
    DeviceSnapshot:
      type: object
      additionalProperties: false
      required: [name, size, created, target, url]
      properties:
        name: {type: string}
        size: {type: integer, format: int64}
        created: {type: string, format: date-time}
        target: {type: string}
        url: {type: string}
    DeviceSession:
      type: object
      additionalProperties: false
      required: [initiator, remote, target, since]
      properties:
        initiator: {type: string}
        remote: {type: string}
        target: {type: string}
        since: {type: string, format: date-time}
    DeviceList:
      type: object
      additionalProperties: false
      required: [devices]
      properties:
        devices: {type: array, items: {$ref: "#/components/schemas/Device"}}
        portal: {type: string, description: The address of an iSCSI portal. Absent while none is known.}
    DeviceCreate:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {type: string, description: "Up to 48 lower-case letters, digits, dots and hyphens."}
        size: {type: integer, format: int64, description: "Bytes, rounded up to a multiple of 512. Required unless there is a source."}
        source: {type: string, description: DEVICE@SNAPSHOT to copy.}
        chunk_size: {type: integer, description: "A power of two from 4096 to 131072. The default is 16384."}
        copies: {type: integer, description: "The default is that of bucket.policy, or of the source."}
        initiators: {type: array, items: {type: string}, description: The default of a clone is those of its source.}
        chap_user: {type: string, description: The default is the device's name.}
        chap_secret: {type: string, description: 12 to 255 printable ASCII characters. The default is a generated one.}
        open: {type: boolean, description: "Create the device without CHAP, so that any host can read and write it."}
    DeviceChange:
      type: object
      additionalProperties: false
      properties:
        size: {type: integer, format: int64, description: At least the current size.}
        initiators: {type: array, items: {type: string}, description: Replaces the list. Empty allows all.}
        chap_user: {type: string, description: Empty turns CHAP off. Any other needs chap_secret.}
        chap_secret: {type: string}
        accept_loss: {type: boolean, description: Bring an offline device back.}
    DeviceSnapshotCreate:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {type: string}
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
        id: {type: string, description: Unique for all time. A bucket that is recreated under the same name gets a new ID.}
        name: {type: string}
        created: {type: string, format: date-time}
        owner: {type: string, description: The canonical ID of the owner.}
        owner_name: {type: string, description: The name of the owner.}
        owner_assigned: {type: boolean, description: "The owner has access even if no policy allows it `s3:CreateBucket` on this name."}
        public: {type: boolean, description: The bucket's policy or ACL allows anonymous callers something. The ACLs of objects are not considered.}
        policy: {type: string, description: "The effective redundancy policy, either the bucket's own or the cluster's default.", example: "copies=2"}
        versioning: {type: string, enum: ["off", enabled, suspended]}
        object_lock: {type: string, description: "`enabled`, or the default retention of new versions. Absent if Object Lock is off.", example: "governance 30 days"}
        min_copies: {type: integer, description: "The disks that a write needs. 0 means all copies but one, and at least 2."}
        region: {type: string}
        feed: {type: boolean, description: The change feed is on.}
        undo: {type: string, description: "How long the bucket keeps what is overwritten or deleted, such as `7d`. Absent if it has no undo."}
        compression: {type: string, enum: [zstd], description: The compression of new writes. Absent if it is off.}
        expect_write: {type: string, description: "How long the bucket may go without a write before the cluster warns, such as `26h`. Absent if it is off."}
        last_write: {type: string, format: date-time, description: "With `expect_write`, the time of the last write, up to a minute early, or else when the bucket got that property."}
        write_overdue: {type: boolean, description: "The bucket has had no write for longer than `expect_write`."}
        trim_slashes: {type: boolean, description: S3 requests ignore the leading slashes of a key.}
        ownership: {type: string, enum: [BucketOwnerEnforced, BucketOwnerPreferred, ObjectWriter], description: The object ownership that is in force.}
        acls: {type: string, enum: [auto, enabled, disabled, ignored], description: "What the bucket does with ACLs. With `auto`, those of objects apply, and the bucket's owner owns every object."}
        import: {type: string, description: The source of an import that keeps the bucket read-only.}
        imported: {type: string, description: The source of an import that has ended.}
        etag: {type: string, description: For `If-Match`.}
        replicate: {type: string, description: "The destination of the bucket's replication, as `REMOTE/BUCKET[/PREFIX]`. Absent if there is none."}
        auto_policy: {type: string, description: "What the policy `auto` means now, such as `ec=4+2`. Absent for other policies."}
        converting: {type: boolean, description: Stored objects are still being converted to a changed policy.}
        tolerance: {$ref: "#/components/schemas/Tolerance"}
        quota_bytes: {type: integer, format: int64, description: The limit on all versions and open uploads. Absent if there is none.}
        quota_objects: {type: integer, format: int64, description: The limit on the number of objects. Absent if there is none.}
        usage: {$ref: "#/components/schemas/Usage"}
        archive: {type: string, description: "`REMOTE/BUCKET/DIRECTORY` or `external`. Absent if the bucket has no archive."}
        archive_state: {type: string, enum: [active, closing, cleanup_suspended]}
        backend: {type: string, description: "The `REMOTE/BUCKET[/PREFIX]` that the bucket caches."}
        backend_size: {type: integer, format: int64, description: The bytes of copies above which some are evicted. Absent if there is no limit.}
        backend_max_age: {type: string, description: "How long a copy is served without asking the backend: a duration, or `none` for no limit."}
        cache: {$ref: "#/components/schemas/CacheFigures"}
    Grant:
      type: object
      additionalProperties: false
      description: Has either a user or a group, and at least one right.
      properties:
        user: {type: string}
        group: {type: string}
        prefix: {type: string, description: Absent for the whole bucket.}
        read: {type: boolean}
        write: {type: boolean}
    GrantList:
      type: object
      additionalProperties: false
      required: [grants]
      properties:
        grants: {type: array, items: {$ref: "#/components/schemas/Grant"}}
    PublicAccess:
      type: object
      additionalProperties: false
      required: [prefixes, remaining]
      properties:
        prefixes:
          type: array
          description: Where anyone may download.
          items:
            type: object
            additionalProperties: false
            required: [prefix, list]
            properties:
              prefix: {type: string}
              list: {type: boolean, description: Anyone may list the keys too.}
        remaining: {type: array, items: {type: string}, description: "Other anonymous access. After a prefix was made private, all that still opens it."}
    PublicChange:
      type: object
      additionalProperties: false
      required: [public]
      properties:
        prefix: {type: string, description: The default is the whole bucket.}
        public: {type: boolean, description: False removes what the policy allows to everybody at and below the prefix.}
        list: {type: boolean, description: Let anyone list the keys too.}
    GrantResult:
      type: object
      additionalProperties: false
      required: [changed]
      properties:
        changed: {type: array, items: {$ref: "#/components/schemas/Grant"}, description: The rights that were added or taken.}
        remaining: {type: array, items: {type: string}, description: The access that remains by other routes after a revocation.}
    AccessCheck:
      type: object
      additionalProperties: false
      required: [allowed, user, action, source, by]
      properties:
        allowed: {type: boolean}
        user: {type: string}
        action: {type: string}
        source: {type: string, enum: [root, owner, acl, bucket_policy, user_policy, key_policy, public_access_block, object_owner, default, restriction, credentials]}
        by: {type: string, example: statement 1 of policy readonly of group staff}
        statement: {type: object, description: Absent unless one statement has decided.}
        conditions: {type: array, items: {$ref: "#/components/schemas/ConditionValue"}, description: The condition keys that the evaluation has read.}
    ConditionValue:
      type: object
      additionalProperties: false
      required: [key]
      properties:
        key: {type: string}
        values: {type: array, items: {type: string}}
        assumed: {type: boolean, description: A real request may have another value.}
    ArchivedObject:
      type: object
      additionalProperties: false
      required: [name, version, id, size, state]
      properties:
        name: {type: string}
        version: {type: string}
        id: {type: string, description: "Unique to this content within the bucket, also among the null versions of a key."}
        size: {type: integer, format: int64}
        state: {type: string, enum: [resident, pending, copied, released, restoring, restored, failed]}
        class: {type: string}
        locator: {type: string, description: Identifies the copy in the archive.}
        sha256: {type: string, description: "Of the stored bytes, once the copy is verified."}
        expiry: {type: string, format: date-time, description: Of a restore.}
        error: {type: string, description: "Why the copy is unusable, or why the last transfer failed."}
    ArchiveEntry:
      type: object
      additionalProperties: false
      required: [name, version, size, modified]
      properties:
        name: {type: string}
        version: {type: string}
        size: {type: integer, format: int64}
        modified: {type: string, format: date-time}
    ArchivePage:
      type: object
      additionalProperties: false
      required: [objects]
      properties:
        objects: {type: array, items: {$ref: "#/components/schemas/ArchiveEntry"}}
        next: {type: string}
        next_version: {type: string}
    CacheFigures:
      type: object
      additionalProperties: false
      description: The work of a cached bucket, on the nodes that answer and since each of them started. Only the reply to a GET of one bucket has it.
      required: [hits, misses, hit_bytes, miss_bytes, fetched_bytes, written_bytes, evicted_bytes, errors]
      properties:
        hits: {type: integer, format: int64, description: Reads that a copy has served.}
        misses: {type: integer, format: int64, description: Reads that the backend has served.}
        hit_bytes: {type: integer, format: int64}
        miss_bytes: {type: integer, format: int64}
        fetched_bytes: {type: integer, format: int64, description: Downloaded from the backend.}
        written_bytes: {type: integer, format: int64, description: Written to the backend.}
        evicted_bytes: {type: integer, format: int64}
        errors: {type: integer, format: int64, description: Requests that failed because of the backend.}
    Usage:
      description: What a bucket holds. Sizes are those that clients sent, before replication and erasure coding.
      type: object
      additionalProperties: false
      required: [bucket, objects, versions, delete_markers, bytes, upload_bytes, approximate]
      properties:
        bucket: {type: string}
        objects: {type: integer, format: int64, description: Keys whose newest version is not a delete marker.}
        versions: {type: integer, format: int64, description: "Object versions, the current ones included."}
        delete_markers: {type: integer, format: int64}
        bytes: {type: integer, format: int64, description: The size of all versions.}
        upload_bytes: {type: integer, format: int64, description: The size of the parts of open multipart uploads.}
        released_bytes: {type: integer, format: int64, description: The part of `bytes` that is only in the archive.}
        saved_bytes: {type: integer, format: int64, description: The part of `bytes` that compression saves.}
        approximate: {type: boolean, description: "A target does not answer, or data is being moved."}
        quota_bytes: {type: integer, format: int64}
        quota_objects: {type: integer, format: int64}
        over_quota: {type: boolean, description: The bucket is at or above one of its limits.}
        retains: {type: boolean, description: "The bucket has undo or snapshots. `getRetained` adds up what they keep."}
    Retained:
      description: Sums over one page of a bucket's versions, in the sizes that clients sent. Add up the pages.
      type: object
      additionalProperties: false
      required: [noncurrent_bytes, undo_bytes, snapshot_bytes, snapshots]
      properties:
        noncurrent_bytes: {type: integer, format: int64, description: The versions that were overwritten or deleted.}
        undo_bytes: {type: integer, format: int64, description: The part of them that undo keeps.}
        snapshot_bytes: {type: integer, format: int64, description: The part of them that snapshots keep. A version can be in both parts.}
        snapshots:
          type: object
          description: By name. A snapshot that has nothing in this page is left out.
          additionalProperties: {$ref: "#/components/schemas/SnapshotSpace"}
        next: {type: string, description: "The `after` of the next page. Absent on the last."}
    SnapshotSpace:
      type: object
      additionalProperties: false
      required: [noncurrent_bytes, exclusive_bytes]
      properties:
        size: {type: integer, format: int64, description: "All its objects. Absent if 0, and without `sizes=true`."}
        noncurrent_bytes: {type: integer, format: int64, description: Its objects that have since been overwritten or deleted.}
        exclusive_bytes: {type: integer, format: int64, description: The part of those that no other snapshot has. They can be freed once it is removed.}
    BucketSnapshot:
      type: object
      additionalProperties: false
      required: [name, created, s3_bucket]
      properties:
        name: {type: string}
        created: {type: string, format: date-time}
        s3_bucket: {type: string, description: The read-only bucket as which S3 clients see the snapshot.}
        hidden: {type: boolean, description: "`s3_bucket` is the name of a real bucket, or is too long after a rename. `BUCKET@NAME` still works."}
    BucketSnapshotList:
      type: object
      additionalProperties: false
      required: [snapshots]
      properties:
        snapshots: {type: array, items: {$ref: "#/components/schemas/BucketSnapshot"}}
    BucketSnapshotCreate:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {type: string}
    FolderSize:
      type: object
      additionalProperties: false
      required: [prefix, objects, bytes]
      properties:
        prefix: {type: string}
        objects: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        saved_bytes: {type: integer, format: int64, description: The part of `bytes` that compression saves.}
    FolderSizes:
      type: object
      additionalProperties: false
      required: [prefix, objects, bytes, folders]
      properties:
        prefix: {type: string}
        objects: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        saved_bytes: {type: integer, format: int64, description: The part of `bytes` that compression saves.}
        folders: {type: array, items: {$ref: "#/components/schemas/FolderSize"}, description: "Those directly below the prefix, each with its subfolders."}
        next: {type: string}
    Bulk:
      type: object
      additionalProperties: false
      required: [action, prefix]
      properties:
        action: {type: string, enum: [delete, copy, rename]}
        prefix: {type: string, description: It must not be empty.}
        to_bucket: {type: string, description: The default is the same bucket.}
        to_prefix: {type: string, description: It replaces `prefix` in each key.}
    Parsed:
      type: object
      additionalProperties: false
      required: [bytes, seconds]
      properties:
        bytes: {type: integer, format: int64}
        seconds: {type: number}
    Rollback:
      type: object
      additionalProperties: false
      description: It has one of `snapshot`, `to` and `deleted`.
      properties:
        deleted: {type: boolean, description: "Restore the newest version of each deleted key, and change nothing else."}
        snapshot: {type: string}
        to: {type: string, format: date-time}
        prefix: {type: string}
    RollbackChange:
      type: object
      additionalProperties: false
      required: [name, action, size]
      properties:
        name: {type: string}
        action: {type: string, enum: [restore, delete, skip]}
        version: {type: string, description: The version to restore.}
        size: {type: integer, format: int64}
        modified: {type: string, format: date-time}
        reason: {type: string, description: Why the key would be skipped.}
    RollbackPage:
      type: object
      additionalProperties: false
      required: [changes, truncated]
      properties:
        changes: {type: array, items: {$ref: "#/components/schemas/RollbackChange"}}
        truncated: {type: boolean}
        next: {type: string}
    ReplicationStatus:
      type: object
      additionalProperties: false
      required: [bucket, destination, state, lag_seconds, pending, pending_more, failed, failed_more, skipped, skipped_more, prune_needed, data_lost]
      properties:
        bucket: {type: string}
        destination: {type: string}
        state: {type: string, enum: [synced, syncing, incomplete, failing], description: "`incomplete` means that no change waits, but keys were skipped or pruning is needed."}
        mode: {type: string, enum: [versions, current], description: What is replicated. It is absent until the destination has answered.}
        mode_reason: {type: string, description: Why only current objects are replicated.}
        two_way: {type: boolean, description: The destination replicates to this bucket.}
        lag_seconds: {type: integer, format: int64, description: "The age of the oldest change that is not at the destination, failed keys included."}
        pending: {type: integer, description: "Changes that wait, up to 1,000. It is -1 if the change feed cannot be read."}
        pending_more: {type: boolean}
        pending_deletions: {type: integer, description: Deletions and delete markers that are kept until the destination has them.}
        waits_for: {type: string, description: Why the state is not `synced` although no change of this bucket waits.}
        failed: {type: array, description: Up to 40 keys that are being retried., items: {$ref: "#/components/schemas/ReplicationKey"}}
        failed_more: {type: boolean, description: Further keys have failed. They are retried too.}
        skipped: {type: array, description: Up to 20 keys that cannot be replicated until they change., items: {$ref: "#/components/schemas/ReplicationKey"}}
        skipped_more: {type: boolean}
        last_error: {type: string, description: It stays after the replication has recovered.}
        last_error_time: {type: string, format: date-time}
        prune_needed: {type: boolean, description: The destination may still have objects that were deleted.}
        data_lost: {type: boolean, description: The destination may have objects that the cluster has lost.}
    Pairing:
      type: object
      additionalProperties: false
      required: [site]
      properties:
        site: {type: string, description: A decimal number that identifies the bucket among those of all clusters.}
        peer: {type: string, description: "The bucket that it replicates to, or 0."}
        current: {type: boolean, description: It replicates only current objects there.}
        founder: {type: string, description: "The bucket whose versions from before the pairing it may have, or 0."}
        losses: {type: string, description: It changes when the bucket may have lost data.}
        paired: {type: boolean}
        versioned: {type: boolean}
        locks: {type: boolean}
        receipts: {type: boolean, description: The caller may renew a receipt at the bucket.}
        forwards: {type: boolean, description: The bucket has a destination.}
        policy: {type: string, description: A digest of its bucket policy and public access block.}
    ReplicationKey:
      type: object
      additionalProperties: false
      required: [name, reason, since]
      properties:
        name: {type: string}
        reason: {type: string}
        since: {type: string, format: date-time}
    BucketCreate:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {type: string, description: 3 to 63 characters of a-z 0-9 - and .}
        policy: {type: string, description: "`auto`, `copies=N`, `ec=K+M`, or `ec=K+M,copies=N` where new objects have more than M+1 copies; empty is the cluster's default."}
        min_copies: {type: integer, minimum: 0, maximum: 16}
        undo: {type: string, description: "How long to keep what is overwritten or deleted, such as `7d`."}
        compression: {type: string, enum: [zstd, "off"], description: "The default is `bucket.compression`."}
    RemovedBucket:
      type: object
      additionalProperties: false
      required: [id, name, owner_name, created, removed]
      properties:
        id: {type: string}
        name: {type: string, description: The name that it had.}
        owner_name: {type: string}
        created: {type: string, format: date-time}
        removed: {type: string, format: date-time}
        kept_until: {type: string, format: date-time, description: Absent once its data is being deleted.}
        usage: {$ref: "#/components/schemas/Usage"}
    RemovedBucketList:
      type: object
      additionalProperties: false
      required: [buckets]
      properties:
        buckets: {type: array, items: {$ref: "#/components/schemas/RemovedBucket"}}
    BucketUndelete:
      type: object
      additionalProperties: false
      properties:
        id: {type: string, description: Needed if several removed buckets had the name.}
        name: {type: string, description: Another name for the bucket.}
    BucketErase:
      type: object
      additionalProperties: false
      properties:
        id: {type: string, description: Needed if several removed buckets had the name.}
    Tolerance:
      description: |
        How many more nodes, or alternatively disks, can fail before part of the bucket becomes unreadable. An
        operation that lowers the tolerance says so in Ais-Warning response headers.
      type: object
      additionalProperties: false
      required: [nodes, disks, promised_nodes, promised_disks]
      properties:
        nodes: {type: integer}
        disks: {type: integer}
        promised_nodes: {type: integer, description: The node failures that the policy survives on the cluster's targets. Those that are down or out count.}
        promised_disks: {type: integer}
        zones: {type: integer, description: The same for whole zones. Absent unless the targets are in several zones.}
        promised_zones: {type: integer, description: The zone failures that the policy survives with the cluster's zones.}
        unreadable_slots: {type: integer}
        unreadable_sets: {type: integer}
        unreadable_objects: {type: integer}
        unknown: {type: boolean, description: "Not all targets have reported their data yet, so the figures are lower bounds."}
    Quorum:
      description: How many more nodes, or alternatively zones, can fail and leave a majority of the voters.
      type: object
      additionalProperties: false
      required: [voters, nodes]
      properties:
        voters: {type: integer, description: The number of voters. Those that are away count too.}
        nodes: {type: integer}
        zones: {type: integer, description: Absent unless the targets or the voters are in several zones.}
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
        name: {type: string, description: The new name of the bucket. No data is moved.}
        policy: {type: string, description: "`auto`, `copies=N`, `ec=K+M`, or `ec=K+M,copies=N` where new objects have more than M+1 copies; empty goes back to the cluster's default."}
        min_copies: {type: integer, minimum: 0, maximum: 16}
        versioning: {type: string, enum: [enabled, suspended], description: The server also accepts other letter case and `true` for `enabled`.}
        object_lock: {type: string, description: "`enabled`, or a mode and a period, such as `governance 30 days` or `compliance 2 years`. Requires versioning. Object Lock cannot be turned off again."}
        feed: {type: boolean, description: Turns the change feed on or off. Turning it off expires all cursors.}
        undo: {type: string, description: "A period such as `7d`, which enables versioning, or `off`. A longer one also requires `s3:PutBucketVersioning` and `s3:PutLifecycleConfiguration`, and a shorter one `ais-admin:Administer`."}
        compression: {type: string, enum: [zstd, "off"], description: Applies to new writes. Encrypted objects gain nothing.}
        expect_write: {type: string, description: "A period such as `26h`, or `off`. It counts from the last write, or from when it was turned on."}
        trim_slashes: {type: boolean, description: "Makes S3 requests ignore the leading slashes of a key, as MinIO does. The bucket must have no such key and no backend."}
        acls: {type: string, enum: [auto, enabled, disabled, ignored], description: "Replaces the ownership controls, unless the bucket has this mode already. Requires `s3:PutBucketOwnershipControls`."}
        replicate: {type: string, description: "Replicates the bucket to `REMOTE/BUCKET[/PREFIX]` and turns its feed on; the empty string ends that. Requires `ais-admin:Administer`."}
        force: {type: boolean, description: "Allows a policy without redundancy, copies that do not fit in the main pool, and a destination, archive or backend that cannot be listed now."}
        quota_bytes: {type: integer, format: int64, minimum: 0, description: "Limits all versions and open uploads; 0 removes the limit. Requires `ais-admin:Administer`."}
        quota_objects: {type: integer, format: int64, minimum: 0, description: "Limits the number of objects; 0 removes the limit. Requires `ais-admin:Administer`."}
        archive: {type: string, description: "`REMOTE/BUCKET[/PREFIX]`, `external` or `off`. Requires `ais-admin:Administer`."}
        owner: {type: string, description: "The name of the user who is to own the bucket, or PROVIDER:NAME. It then has access without a policy. Requires `ais-admin:Administer`."}
        backend: {type: string, description: "Makes an empty bucket a cache of `REMOTE/BUCKET[/PREFIX]`; the empty string ends that once it has no copies. Requires `ais-admin:Administer`."}
        backend_size: {type: integer, format: int64, minimum: 0, description: "The bytes of copies above which some are evicted; 0 removes the limit. Requires `ais-admin:Administer`."}
        backend_max_age: {type: string, description: "How long a copy is served without asking the backend, such as `10m`. `0s` or the empty string asks on every read, which is the default, and `none` never. Requires `ais-admin:Administer`."}
    Change:
      type: object
      additionalProperties: false
      required: [name, deleted, event, size]
      properties:
        name: {type: string}
        deleted: {type: boolean, description: The key had no current object when the page was read.}
        event: {type: string, enum: [written, delete_marker, removed], description: What became of the version.}
        version: {type: string, description: The version that changed. Absent for the null version.}
        size: {type: integer, format: int64, description: Of the current object; 0 if there is none.}
        etag: {type: string, description: Of the current object.}
        modified: {type: string, format: date-time, description: Of the current object.}
        current_version: {type: string, description: Of the current object. Absent for the null version.}
    ChangePage:
      type: object
      additionalProperties: false
      required: [changes, cursor, more]
      properties:
        changes: {type: array, items: {$ref: "#/components/schemas/Change"}}
        cursor: {type: string, description: Continues the feed after this page.}
        more: {type: boolean, description: "If false, all changes that were acknowledged before the request have been reported."}
    BatchRequest:
      type: object
      additionalProperties: false
      required: [entries]
      properties:
        entries:
          type: array
          minItems: 1
          maxItems: 10000
          items:
            type: object
            additionalProperties: false
            required: [bucket, key]
            properties:
              bucket: {type: string}
              key: {type: string}
              member: {type: string, description: "A file inside the object, which is a tar, tar.gz or zip archive."}
              offset: {type: integer, format: int64, minimum: 0, description: "The first byte. Unless it is 0, it must exist."}
              length: {type: integer, format: int64, minimum: 0, description: "0, or more than there is, reads to the end."}
        allow_missing:
          type: boolean
          default: false
          description: Turns a missing object or member into an empty file whose name begins with `__404__/`.
    MemberList:
      type: object
      additionalProperties: false
      required: [members]
      properties:
        members:
          type: array
          description: In the order of the archive. Of several files with one name, only the first is listed.
          items:
            type: object
            additionalProperties: false
            required: [name, size]
            properties:
              name: {type: string}
              size: {type: integer, format: int64, description: Uncompressed.}
    BucketPage:
      type: object
      additionalProperties: false
      required: [buckets]
      properties:
        buckets: {type: array, items: {$ref: "#/components/schemas/Bucket"}}
        next: {type: string, description: Present if there are more buckets; pass it as `after`.}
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
        latest: {type: boolean, description: "In a version listing, marks the newest version of its key."}
        deleted: {type: boolean, description: "In a version listing, marks a delete marker."}
    ObjectPage:
      type: object
      additionalProperties: false
      required: [objects, prefixes]
      properties:
        objects: {type: array, items: {$ref: "#/components/schemas/Object"}}
        prefixes: {type: array, items: {type: string}}
        next: {type: string, description: Present if there are more entries; pass it as `after`.}
        next_version: {type: string, description: "In a version listing, pass it as `after_version`."}
    Cluster:
      type: object
      description: The cluster as seen by the responding node.
      additionalProperties: false
      required: [id, state, version, primary, term, map, nodes, notes]
      properties:
        id: {type: string}
        state: {type: string, enum: [ok, degraded], description: Degraded if a node or one of its disks is out of service or if a link is broken or if a node cannot open an encryption key.}
        version: {type: string, description: The software version of the responding node.}
        primary: {type: string, description: The ID of the primary; empty if no primary responds.}
        term:
          type: object
          additionalProperties: false
          required: [number, state]
          properties:
            number: {type: integer, format: int64}
            state:
              type: string
              enum: [idle, elected, barrier, fencing, serving, stopping, unknown]
              description: The cluster accepts changes in the state `serving`. The state is `unknown` if no primary responds.
        map: {$ref: "#/components/schemas/MapSummary"}
        quorum: {$ref: "#/components/schemas/Quorum"}
        rebalance:
          type: object
          description: The running or most recent rebalance; absent if the job table has none.
          additionalProperties: false
          required: [id, state, percent, lacking]
          properties:
            id: {type: string, example: g12}
            state: {$ref: "#/components/schemas/XactionState"}
            percent: {type: integer, format: int64, description: That of the job.}
            lacking: {type: integer, format: int64, description: "Slots that are not in sync yet, summed over the responding targets."}
            estimated_end: {type: string, format: date-time}
        repair: {$ref: "#/components/schemas/Repair"}
        upgrade: {$ref: "#/components/schemas/Upgrade"}
        space: {$ref: "#/components/schemas/Space"}
        pools: {type: array, items: {$ref: "#/components/schemas/Pool"}, description: Absent in a cluster without capacity disks.}
        auto_policy: {type: string, description: "What the policy `auto` means on the cluster's nodes and disks, such as `ec=4+2`."}
        plain_data: {type: boolean, description: "True while `cluster.encrypt_data` is false, so that object data travels between nodes outside TLS; absent otherwise."}
        nodes: {type: array, items: {$ref: "#/components/schemas/Node"}}
        notes: {type: array, items: {type: string}, description: "The notes of `health`, each with its steps in one line."}
        health: {$ref: "#/components/schemas/Health"}
        buckets: {type: array, items: {$ref: "#/components/schemas/BucketTolerance"}, description: "Requires `ais-admin:ViewCluster`."}
        links: {type: array, items: {$ref: "#/components/schemas/Link"}, description: "Up to 100 links between nodes: the broken ones, and then the slow ones, the slowest first."}
    Health:
      type: object
      description: The verdict on the cluster. Its severity and summary also cover the notes that the caller may not see.
      additionalProperties: false
      required: [severity, summary, notes]
      properties:
        severity: {type: string, enum: [ok, info, warning, critical]}
        summary: {type: string, example: A node is down}
        notes: {type: array, items: {$ref: "#/components/schemas/Note"}, description: "The causes first, and then the most severe."}
    Note:
      type: object
      description: One thing that an operator should know. Programs can rely on the code, the severity and the subject; the wording may change.
      additionalProperties: false
      required: [code, severity, title, subject, text]
      properties:
        code: {type: string, example: node-down}
        severity: {type: string, enum: [info, warning, critical]}
        title: {type: string, description: The same for all notes of a code.}
        subject: {type: string, description: "`cluster`, or a noun and a name.", example: node 04e7c1a2b3d4e5f6}
        text: {type: string}
        steps:
          type: array
          description: The first is the next step, and never gives up data.
          items:
            type: object
            additionalProperties: false
            required: [text]
            properties:
              text: {type: string}
              command: {type: string, description: "For a shell, as it is."}
              loses: {type: string, description: What the step gives up.}
    Link:
      type: object
      description: The way from one node to the cluster port of another.
      additionalProperties: false
      required: [from, to, from_address, to_address, state]
      properties:
        from: {type: string, description: A node ID.}
        to: {type: string, description: A node ID.}
        from_address: {type: string, example: "node1:8081"}
        to_address: {type: string, example: "node2:8081"}
        state: {type: string, enum: [slow, refused, unreachable, stalled, unanswered], description: The link is broken unless it is `slow`.}
        bytes_per_second: {type: integer, format: int64, description: What the last probe of a slow link achieved.}
    Upgrade:
      type: object
      description: Whether the nodes can return to an earlier release.
      additionalProperties: false
      required: [state]
      properties:
        state:
          type: string
          enum: [in progress, reversible, finalized]
          description: An upgrade is `reversible` once all nodes are upgraded. A new cluster is `finalized`.
        previous: {type: string, example: 0.4.0, description: The release to which nodes can return; absent once the upgrade is finalized.}
        finalize_at: {type: string, format: date-time, description: When the cluster finalizes by itself; absent if that is not scheduled.}
    Finalization:
      type: object
      additionalProperties: false
      required: [changed]
      properties:
        changed: {type: boolean, description: False if there was nothing to do.}
    Space:
      type: object
      description: |
        What the cluster stores, and how much more fits. Only `GET /v1/cluster/space` has the lists of policies and buckets.
        The figures of disks are absent if they are 0, or if a target is silent.

        An attach, a decommission, its preview and a change of policy have the room before and after in the response header
        `Ais-Room`, as a JSON object with `before_bytes`, `before_as`, `after_bytes` and `after_as`. It needs `ais-admin:ViewCluster`,
        and an answer from every target.
      additionalProperties: false
      properties:
        stored_bytes: {type: integer, format: int64, description: "The size of all objects and devices, without redundancy. Absent if it cannot be counted now, or without `ais-admin:ViewCluster`."}
        room: {$ref: "#/components/schemas/Room"}
        silent: {type: array, items: {type: string}, description: "The IDs of the targets that have not reported their disks. `room`, which is that of the default policy, is then absent."}
        used_bytes: {type: integer, format: int64, description: "The disk space that all data takes, without `backup_bytes`."}
        coding_bytes: {type: integer, format: int64, description: The disk space in copies that wait for erasure coding.}
        vacuum_bytes: {type: integer, format: int64, description: The disk space in volumes that vacuum can free.}
        backup_bytes: {type: integer, format: int64, description: The disk space in emptied files that stay for a backup that may be running.}
        policies: {type: array, items: {$ref: "#/components/schemas/Room"}, description: "The default policy, those in use, and others that suit the cluster."}
        buckets:
          type: array
          description: The largest first.
          items:
            type: object
            additionalProperties: false
            required: [bucket, policy, stored_bytes]
            properties:
              bucket: {type: string}
              policy: {type: string}
              stored_bytes: {type: integer, format: int64}
              used_bytes: {type: integer, format: int64, description: "The disk space, calculated for objects that no longer wait for erasure coding."}
    Room:
      type: object
      description: How much fits under one policy, and what that survives on this cluster.
      additionalProperties: false
      required: [policy, stored_as, bytes, capacity_bytes, nodes, disks]
      properties:
        policy: {type: string}
        stored_as: {type: string, example: ec=2+2, description: The copies or the code that the policy gives on this cluster.}
        bytes: {type: integer, format: int64, description: The estimated size of the further objects that fit.}
        capacity_bytes: {type: integer, format: int64, description: What would fit if the cluster were empty.}
        converted_bytes: {type: integer, format: int64, description: "What `bytes` would be if all buckets had the policy; only in `policies`."}
        nearly_full: {type: boolean}
        limit:
          type: object
          description: The node or disk that is full while others still have room; absent if the disks fill about evenly.
          additionalProperties: false
          required: [node, unused_bytes]
          properties:
            node: {type: string}
            mountpath: {type: string, description: "Absent if the whole node is the limit, or without `ais-admin:ViewCluster`."}
            unused_bytes: {type: integer, format: int64, description: The disk space that then stays unused.}
        zones: {type: integer, description: The zone failures that the policy survives; absent unless there are several zones.}
        nodes: {type: integer, description: The node failures that it survives.}
        disks: {type: integer, description: The disk failures that it survives.}
    Pool:
      type: object
      description: The space of the enabled disks of one storage pool, on the nodes that respond. Each filesystem counts once.
      additionalProperties: false
      required: [name, mountpaths, total, free, reserved, used]
      properties:
        name: {type: string, enum: [main, capacity]}
        mountpaths: {type: integer}
        total: {type: integer, format: int64, description: Size in bytes.}
        free: {type: integer, format: int64, description: "Free bytes, including the reserved ones."}
        reserved: {type: integer, format: int64, description: Bytes that client writes cannot use.}
        used: {type: integer, format: int64, description: "Bytes used by volumes, shards and indexes."}
    MapSummary:
      type: object
      additionalProperties: false
      required: [generation, version, settled, cut]
      properties:
        generation: {type: integer, format: int64, description: Starts at 1 and increases with each force-new recovery.}
        version: {type: integer, format: int64}
        settled: {type: integer, format: int64, description: The last version under which all replicas were in sync; 0 if there is none.}
        cut: {type: integer, format: int64, description: The last version under which all available replicas were in sync.}
    Map:
      type: object
      description: The cluster map with its history since the last settled version.
      additionalProperties: false
      required: [generation, version, settled, cut, nodes, base, changes]
      properties:
        generation: {type: integer, format: int64}
        version: {type: integer, format: int64}
        settled: {type: integer, format: int64}
        cut: {type: integer, format: int64, description: The placement history is trimmed before this version.}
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
              capacity: {type: integer, format: int64, description: The MiB that clients can fill on the target.}
              state: {$ref: "#/components/schemas/NodeState"}
              since: {type: integer, format: int64, description: Version at which the state last changed.}
              epoch: {type: integer, format: int64}
              seat: {type: string}
              unleased: {type: boolean, description: The node is in maintenance or decommission and its lease has expired.}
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
        touched: {type: integer, format: int64, description: The last version that requested a rebalance without changing the placement.}
        base: {type: object, description: The targets that had slots in the oldest version of the placement history.}
        changes: {type: array, items: {type: object}, description: The placement changes of each later version.}
        everyone: {type: array, items: {type: string}, description: "After a force-new recovery, the targets that may hold data of any slot."}
    NodeState:
      type: string
      enum: [alive, down, out, maintenance, decommission]
    Addresses:
      type: object
      description: The addresses of the node, each as host:port.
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
        zone: {type: string, description: "The failure domain, such as a rack."}
        weight: {type: integer, format: int64, description: The capacity of its mountpaths in GiB; 0 if the node stores no objects.}
        state: {$ref: "#/components/schemas/NodeState"}
        why: {type: string, description: The reason for the node's state.}
        epoch: {type: integer, format: int64, description: "Boot epoch, incremented at each start."}
        seat: {type: string, description: The node's Raft member ID.}
        vote: {type: boolean, description: "True for a Raft voter, false for a learner."}
        addresses: {$ref: "#/components/schemas/Addresses"}
        version: {type: string, description: The software version.}
        seen: {type: string, format: date-time, description: When the primary last heard from it.}
        lease: {type: string, description: The remaining time of the node's lease., example: 5.2s}
        down_since: {type: string, format: date-time, description: When the primary marked it down. A later primary does not know that.}
        returns_at: {type: string, format: date-time, description: "Present while the node runs, but is held out because it has failed too often."}
        started: {type: string, format: date-time}
        map: {type: integer, format: int64, description: The version of the node's cluster map.}
        control: {type: integer, format: int64, description: Index of the control state that it has applied.}
        whole: {type: integer, format: int64, description: "For a target, the newest map version under which it is in sync."}
        lacking: {type: integer, format: int64, description: "For a target, the number of slots that it still has to backfill."}
        mountpaths: {type: array, items: {$ref: "#/components/schemas/Mountpath"}, description: Empty if the node does not respond.}
        shards: {$ref: "#/components/schemas/Shards"}
        runner: {$ref: "#/components/schemas/Runner"}
    Shards:
      type: object
      additionalProperties: false
      description: The erasure-coded shards on a target.
      required: [shards]
      properties:
        shards: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        due: {type: integer, format: int64, description: Coded sets with a missing or misplaced shard. Absent until the node has checked them after the last change.}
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
        confirm: {type: string, description: "The cluster ID, as a guard against mistakes."}
    Xaction:
      type: object
      additionalProperties: false
      required: [id, kind, state, objects, bytes, created, percent]
      properties:
        id: {type: string}
        kind: {type: string, example: rebalance}
        state: {$ref: "#/components/schemas/XactionState"}
        node: {type: string, description: The node that runs the job; absent if every target runs a part.}
        bucket: {type: string}
        target: {type: string}
        mountpath: {type: string}
        volume: {type: string}
        parameters: {type: object, additionalProperties: {type: string}}
        objects: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        objects_total: {type: integer, format: int64, description: An estimate.}
        bytes_total: {type: integer, format: int64, description: An estimate.}
        created: {type: string, format: date-time}
        started: {type: string, format: date-time}
        ended: {type: string, format: date-time}
        error: {type: string}
        percent: {type: integer, format: int64, description: "Progress by objects or else by bytes, whichever has a total. A rebalance or resilver without one goes by slots, and other jobs have 0."}
        objects_per_second: {type: integer, format: int64, description: The average since the job started.}
        bytes_per_second: {type: integer, format: int64, description: The average since the job started.}
        left: {type: integer, format: int64, description: "Objects that could not be processed. If there are any, the job ends as failed."}
        tries: {type: integer, format: int64, description: Attempts that ended without progress.}
        why: {type: string, description: "The error of the last attempt, or of the first object that could not be processed."}
        waiting: {type: string, description: "What a pending or running job waits for, such as a worker or disk space."}
        duplicate_of: {type: string, description: The ID of the identical job.}
        estimated_end: {type: string, format: date-time, description: Estimated from the rate so far.}
        parts:
          type: array
          description: |
            The progress of each target. Available while the job runs, and for recent jobs as long as the targets
            remember them.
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
          description: "`unknown` if the target does not respond. The other fields are then not valid, and `error` gives the reason."
        objects_received: {type: integer, format: int64}
        bytes_received: {type: integer, format: int64}
        objects_sent: {type: integer, format: int64}
        bytes_sent: {type: integer, format: int64}
        slots: {type: integer, format: int64, description: Slots backfilled so far.}
        slots_total: {type: integer, format: int64, description: Slots that needed a backfill.}
        objects: {type: integer, format: int64, description: The progress of this part of a partitioned job.}
        bytes: {type: integer, format: int64, description: The progress of this part of a partitioned job.}
        started: {type: string, format: date-time}
        ended: {type: string, format: date-time}
        error: {type: string}
    XactionStart:
      type: object
      additionalProperties: false
      required: [kind]
      properties:
        kind: {type: string, description: A kind that is startable., example: delete-prefix}
        key: {type: string, maxLength: 128, description: An idempotency key. A repeated request with the same key returns the same job.}
        bucket: {type: string, description: "The bucket, for a kind whose scope is a bucket. Optional for ec, expire and inspect, which otherwise cover all buckets."}
        parameters: {type: object, additionalProperties: {type: string}, example: {prefix: logs/2024/}}
        dry_run: {type: boolean, default: false, description: Start nothing and return the planned moves.}
    Xactions:
      type: object
      additionalProperties: false
      required: [xactions, map]
      properties:
        xactions: {type: array, items: {$ref: "#/components/schemas/Xaction"}}
        map: {$ref: "#/components/schemas/MapSummary"}
        candidates: {type: array, items: {$ref: "#/components/schemas/Candidate"}, description: "Present if requested, most urgent first."}
        caught_up: {type: boolean, description: "With kind=rebalance, true if a target is unavailable and the others have nothing left to move."}
    Candidate:
      type: object
      description: Detected work that has no job yet.
      additionalProperties: false
      required: [kind, reason, priority, detected]
      properties:
        kind: {type: string}
        bucket: {type: string}
        target: {type: string}
        mountpath: {type: string}
        volume: {type: string}
        reason: {type: string}
        priority: {type: integer, format: int64, description: Work with the highest priority starts first.}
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
              way: {type: string, enum: [fleet, leased, partitioned], description: Every target runs a part of a fleet or partitioned job. A leased job runs on one node at a time.}
              scope: {type: string, enum: [cluster, bucket, volume, target]}
              startable: {type: boolean, description: An operator can start this kind. Other kinds start automatically.}
              bucket_optional: {type: boolean, description: "The kind takes a bucket, and covers all buckets without one."}
              admin_only: {type: boolean, description: The right to manage jobs is not enough to start this kind.}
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
                    flag: {type: boolean, description: "The parameter is an option, whose only value is `true`."}
                    list: {type: boolean, description: The value has one item on each line.}
    Runner:
      type: object
      description: The job capacity and job statistics of a node.
      additionalProperties: false
      required: [kinds, tasks, memory, load, jobs, near, seen, speeds]
      properties:
        kinds: {type: array, items: {type: string}, description: The job kinds that the node can run.}
        tasks: {type: integer, format: int64, description: Maximum number of concurrent jobs.}
        memory: {type: integer, format: int64, description: "Memory for all jobs, in bytes."}
        load: {type: number, description: Load average per CPU.}
        jobs: {type: integer, format: int64, description: Number of running jobs.}
        near: {type: array, items: {type: string}, description: The targets that are close to this node.}
        seen: {type: string, format: date-time}
        speeds:
          type: object
          description: Statistics by job kind since the node started.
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
      description: The data that a rebalance would move. Slot counts are exact; object and byte counts are estimates.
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
              slots_in: {type: integer, format: int64, description: Slots that the node would receive.}
              objects_in: {type: integer, format: int64}
              bytes_in: {type: integer, format: int64}
              slots_out: {type: integer, format: int64, description: Slots that the node would release once the map is settled.}
              objects_out: {type: integer, format: int64}
              bytes_out: {type: integer, format: int64}
        notes: {type: array, items: {type: string}, description: "Warnings, such as nodes that did not respond."}
        shard_bytes: {type: integer, format: int64, description: "The erasure-coded data that moves, in addition to `moves`."}
    Losses:
      type: object
      additionalProperties: false
      required: [slots, buckets]
      properties:
        slots: {type: integer, format: int64, description: Slots whose last copies may be on the node.}
        buckets: {type: array, items: {$ref: "#/components/schemas/BucketLoss"}}
    BucketLoss:
      type: object
      additionalProperties: false
      required: [bucket, slots]
      properties:
        bucket: {type: string}
        slots: {type: integer, format: int64}
        sets: {type: integer, format: int64, description: Coded sets.}
        objects: {type: integer, format: int64, description: Objects of which all other copies are damaged.}
    StopCheck:
      type: object
      description: In both lists of buckets, a target that does not answer counts as holding nothing.
      additionalProperties: false
      required: [ok, verdict, reasons, unavailable, lost]
      properties:
        ok: {type: boolean}
        verdict: {type: string, enum: [safe, unsafe, unknown], description: Unknown if another target does not answer.}
        reasons: {type: array, items: {type: string}, description: Why it is not safe.}
        permanent: {type: boolean, description: "Even a healthy cluster could not stop them, so waiting does not help."}
        unavailable: {type: array, items: {$ref: "#/components/schemas/BucketLoss"}, description: What becomes unreadable if they stop.}
        lost: {type: array, items: {$ref: "#/components/schemas/BucketLoss"}, description: What is lost if they are destroyed.}
        repair: {$ref: "#/components/schemas/Repair"}
    Repair:
      type: object
      description: The data that the cluster has yet to restore or move, except what waits for a node that is down or in maintenance.
      additionalProperties: false
      required: [done, backfill_slots, resilver_slots, missing_shards, moving_shards, bytes]
      properties:
        done: {type: boolean}
        backfill_slots: {type: integer, format: int64, description: Replicas of slots that are not in sync.}
        resilver_slots: {type: integer, format: int64, description: Slots that have to move between the disks of a node.}
        missing_shards: {type: integer, format: int64}
        blocked_shards: {type: integer, format: int64, description: The missing shards for which no disk has room.}
        moving_shards: {type: integer, format: int64}
        waiting_removals: {type: integer, format: int64, description: "Nodes and disks that leave once the coded sets of the policy `auto` are narrowed."}
        bytes: {type: integer, format: int64}
        bytes_per_second: {type: integer, format: int64, description: The rate at which the bytes have fallen in the last five minutes. Absent if they have not.}
        remaining_seconds: {type: integer, format: int64, description: The time that the bytes take at that rate.}
        silent: {type: array, items: {type: string}, description: Live targets that did not answer. The figures are unreliable then.}
    Audit:
      type: object
      additionalProperties: false
      required: [map, proven, deep, findings, began, ended, targets, slots, copies, entries, compared, volumes, records, bytes]
      properties:
        map: {$ref: "#/components/schemas/MapSummary"}
        proven: {type: boolean, description: True if all findings are remarks.}
        deep: {type: boolean, description: Every record was read and verified.}
        findings:
          type: array
          description: Most severe first, with a limited number for each rule.
          items:
            type: object
            additionalProperties: false
            required: [severity, rule, text]
            properties:
              severity: {type: string, enum: [wrong, open, remark], description: "`wrong`: a rule is violated. `open`: a rule could not be verified. `remark`: information only."}
              rule: {type: string, enum: [settled, asked, copies, digest, placement, reclaim, disks, records, tolerance, keys]}
              node: {type: string}
              text: {type: string}
        began: {type: string, format: date-time}
        ended: {type: string, format: date-time}
        targets: {type: integer, format: int64, description: Targets that answered.}
        slots: {type: integer, format: int64, description: Slots that contain data.}
        copies: {type: integer, format: int64, description: Replicas of these slots.}
        entries: {type: integer, format: int64, description: "Versions, delete markers and tombstones of all copies."}
        compared: {type: integer, format: int64, description: Slots that were compared entry by entry because their digests differ.}
        volumes: {type: integer, format: int64}
        records: {type: integer, format: int64, description: Records read and verified.}
        bytes: {type: integer, format: int64, description: Total size of these records.}
        buckets: {type: array, items: {$ref: "#/components/schemas/BucketTolerance"}, description: "Requires `ais-admin:ViewCluster`."}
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
          description: A disk is `disabling` or `detaching` while its slots move away, and `lost` after a fault or a forced removal.
        error: {type: string, description: Why the disk is out of service.}
        mount:
          type: object
          description: "The filesystem of a lost disk, while it is mounted. Requires `ais-admin:ViewCluster`."
          additionalProperties: false
          required: [device, point]
          properties:
            device: {type: string, example: /dev/sdb1}
            point: {type: string, example: /srv/ais/disk2}
            read_only: {type: boolean}
        total: {type: integer, format: int64, description: Size of the filesystem in bytes; 0 if it cannot be read.}
        free: {type: integer, format: int64, description: Bytes free on the filesystem.}
        used: {type: integer, format: int64, description: Bytes used by volumes and the index.}
        sharing: {type: integer, description: "Number of the node's mountpaths on this filesystem, including this one."}
        reserved: {type: integer, format: int64, description: Bytes that client writes cannot use.}
        leaving: {type: integer, format: int64, description: Slots and shards that have to move off this disk.}
        leaving_shards: {type: integer, format: int64, description: The shards among them.}
        waiting: {type: integer, format: int64, description: Leaving slots that must wait for a backfill from other nodes.}
        failed: {type: integer, format: int64, description: Leaving slots whose move failed and will be retried.}
        missed: {type: integer, format: int64, description: Slots and shards of a disk that is out of service that are not restored yet.}
        missed_shards: {type: integer, format: int64, description: The shards among them. A missing shard counts for every disk that may have held it.}
        doubted: {type: integer, format: int64, description: "Slots in which damage may have hidden keys, until they are restored or the loss is accepted."}
        filesystem: {type: string, description: "Equal for the mountpaths of one host that share their space. It can change at a restart, and needs `ais-admin:ViewCluster`."}
        garbage_bytes: {type: integer, format: int64, description: "The part of `used` in volumes that vacuum can free."}
        uncoded_bytes: {type: integer, format: int64, description: "The part of `used` in copies that wait for erasure coding."}
        slots_stay: {type: boolean, description: "The node's other disks take none of its slots when it fills. It then refuses uploads while they have room."}
        space_withheld: {type: boolean, description: "Vacuum has stopped, because the filesystem keeps the space of removed files, as for a snapshot."}
        withheld_objects: {type: integer, format: int64, description: "Objects that only this disk had when it returned. No request finds them."}
        waiting_bytes: {type: integer, format: int64, description: "The part of `used` in emptied files that stay for a copy of the node that may be under way."}
        waits_ended_from: {type: string, format: date-time, description: "A copy of the node that ran at any time from then to `waits_ended_to` may be incomplete, because emptied files were removed early."}
        waits_ended_to: {type: string, format: date-time, description: "The end of that period. Both are absent a day later."}
        lacks: {type: string, description: "What the copy lacked from which the disk was restored, until the loss is accepted."}
        inspection: {$ref: "#/components/schemas/Inspection"}
        full: {type: boolean, description: Writes are refused for lack of space.}
        slow: {type: boolean, description: "The disk serves, but reads use other copies where they can."}
        paused: {type: boolean, description: "The disk is lost because it hangs or is reopening. It returns by itself, and is not rebuilt before cluster.out_after."}
        absent: {type: boolean, description: "The disk is lost because it was not mounted, or its device was gone."}
        returns: {type: boolean, description: "The disk is lost, and returns by itself once it is mounted and passes its probes."}
        well: {type: boolean, description: "The disk is lost, passes its probes again, and waits to be enabled."}
        adopted: {type: boolean, description: "The disk was blank, and the node has put it in the place of a lost one within the last hour."}
        unadopted: {type: string, description: "Why the blank disk that is mounted at the place of this lost one has not replaced it."}
        reopening: {$ref: "#/components/schemas/Reopening"}
        pool: {type: string, enum: [main, capacity]}
        shortage: {type: string, description: "The work that waits for space on the disk, with the bytes that it needs."}
    Reopening:
      type: object
      description: Why a disk that works does not serve. Present only while it rebuilds its index, or waits until its store can open.
      additionalProperties: false
      required: [phase, reason, percent]
      properties:
        phase: {type: string, enum: [queued, rebuilding, stalled, waiting], description: "A rebuild is queued behind others, runs, or makes no progress; or the store is waiting for space or shards."}
        reason: {type: string, description: The error that made it necessary.}
        percent: {type: integer, format: int64, description: An estimate of how much of the rebuild is done.}
    Inspection:
      type: object
      description: The progress of the background verification of a mountpath. Absent if the mountpath is out of service.
      additionalProperties: false
      required: [volumes, checked, bytes, found, repaired, unrepairable]
      properties:
        volumes: {type: integer, format: int64, description: Volumes that are subject to verification.}
        checked: {type: integer, format: int64, description: Volumes that were verified or written within inspect.period.}
        bytes: {type: integer, format: int64, description: Bytes of all volumes.}
        oldest: {type: string, format: date-time, description: When the least recently verified volume was last checked.}
        found: {type: integer, format: int64, description: "Damaged records, and objects that differed between copies, found since the node started."}
        repaired: {type: integer, format: int64, description: How many of those were repaired from other replicas.}
        unrepairable: {type: integer, format: int64, description: Objects with no intact copy.}
        objects: {type: array, items: {$ref: "#/components/schemas/LostObject"}, description: The first few objects with no intact copy.}
        warning: {type: string, description: Why the mountpath is not verified within inspect.period.}
    LostObject:
      type: object
      description: An object with no intact copy. Reads fail until it is overwritten or deleted.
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
        path: {type: string, description: "The directory of the disk on its node, or the ID of an attached disk."}
        force:
          type: boolean
          default: false
          description: |
            Detach or disable the disk immediately, as if it had failed. Its data is restored from other replicas, if
            there are any. For `pool`, accept a main pool that is too small. For `attach`, accept a disk that leaves no room.
        pool: {type: string, enum: [main, capacity], description: "Required for `pool`. For `attach` the default is `main`."}
        at: {type: string, description: "For `enable`, the new directory of the disk. The default is its previous directory."}
        must_exist: {type: boolean, default: false, description: "For `attach`, refuse a directory that does not exist instead of creating it."}
        weigh: {type: boolean, default: false, description: Update the node's weight immediately instead of after an hour.}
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
        set: {type: boolean, description: True if the key was set explicitly.}
        at_start: {type: boolean, description: A change takes effect when a node starts.}
        inherited: {type: boolean, description: "It is set for the cluster, and not for this node."}
        locked: {type: boolean, description: "Only an administrator may change it, and the caller is none."}
        etag: {type: string, description: "For `If-Match`. A change of several keys lists that of each, separated by commas."}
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
      description: New values by dotted key. Sizes and durations may be written as `10G`, `1.5GiB` or `7d`.
      additionalProperties: {nullable: true, anyOf: [{type: string, nullable: true}, {type: boolean}, {type: number}]}
      example: {volume.size: 2GiB, rebalance.enabled: true, vacuum.garbage: null}
    TokenRequest:
      type: object
      additionalProperties: false
      properties:
        life: {type: string, description: "The lifetime of the token, such as `90s`, `1h` or `7d`; at most 365 days.", default: 1h}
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
            message: {type: string, description: A human-readable message. Do not parse it.}
            resource: {type: string, description: The request path.}
            request_id: {type: string, description: Identifies the request in the node's log.}
