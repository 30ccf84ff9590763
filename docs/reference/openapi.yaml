openapi: 3.1.0
info:
  title: Syncline hub
  version: "1"
  description: The HTTP API of a hub. rest.md, beside this file, has the details and the limits.
  license: {name: Apache-2.0, identifier: Apache-2.0}
servers:
  - url: http://127.0.0.1:4455
security:
  - bearer: []
  - queryToken: []
  - claimedIdentity: []
  - {}

paths:
  /api/v1/objects:
    get:
      operationId: listObjects
      summary: List up to 1,000 objects, in URL order
      parameters:
        - {name: glob, in: query, schema: {type: string}, example: "comm://example.org/**"}
        - {name: after, in: query, description: The previous page's last URL, schema: {type: string}}
        - name: all
          in: query
          description: Every stored object, deleted ones too, with only `url` and `deleted`. Needs the grant `**=admin`.
          schema: {type: boolean}
      responses:
        "200":
          description: The objects that the caller may see
          content:
            application/json:
              schema:
                type: object
                required: [objects]
                properties:
                  objects: {type: array, items: {$ref: "#/components/schemas/ListEntry"}}
        default: {$ref: "#/components/responses/Error"}
    post:
      operationId: createObject
      summary: Create an object
      parameters:
        - $ref: "#/components/parameters/typed"
        - $ref: "#/components/parameters/bytes"
        - $ref: "#/components/parameters/ifNoneMatch"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [url]
              properties:
                url: {type: string, description: An object URL or a Yjs room name}
                data: {type: object, default: {}}
                access: {$ref: "#/components/schemas/Access"}
                schema: {description: A JSON Schema}
                invite: {type: array, items: {$ref: "#/components/schemas/Identity"}}
                members:
                  type: object
                  description: The role of each identity or `group:NAME`, or null for none
                  additionalProperties: {type: [string, "null"]}
                durable: {type: boolean, default: true}
                min_app_version: {$ref: "#/components/schemas/MinAppVersion"}
            example: {url: "comm://example.org/new-board", data: {title: Plan}, access: open}
      responses:
        "201": {$ref: "#/components/responses/Created"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/query:
    post:
      operationId: queryObjects
      summary: Filter, sort, count and search objects
      description: queries.md, beside this file, has the rules.
      parameters:
        - $ref: "#/components/parameters/bytes"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                glob: {type: string}
                only: {type: array, items: {type: string}, description: The paths that each value has}
                after: {type: string, description: The previous page's last URL. It excludes `order`.}
                limit: {type: integer, format: int64, minimum: 1, maximum: 10000, default: 1000}
                where: {type: object, additionalProperties: true}
                order: {type: array, items: {type: string}}
                search: {type: string}
                search_in: {type: array, items: {type: string}}
                count: {type: boolean, default: false}
                versions: {type: boolean, default: false}
            example: {glob: "comm://example.org/**", where: {/title: {exists: true}}, order: [-created_ms], count: true}
      responses:
        "200":
          description: The first matches that the caller may read, in their order
          content:
            application/json:
              schema:
                type: object
                required: [objects, more, total]
                properties:
                  objects: {type: array, items: {$ref: "#/components/schemas/QueryEntry"}}
                  more: {type: boolean}
                  total: {type: [integer, "null"], format: int64, description: Null without `count`}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/tenants:
    get:
      operationId: listTenants
      summary: List the usage of all tenants that have a stored object, by name
      description: Needs the grant `**=admin`. `outside` has the objects outside the pattern. A hub without tenants answers 409 `no_tenants`.
      responses:
        "200":
          description: The tenants
          content:
            application/json:
              schema:
                type: object
                required: [tenants]
                properties:
                  tenants: {type: array, items: {$ref: "#/components/schemas/Tenant"}}
                  outside: {$ref: "#/components/schemas/Tenant"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/tenants/{tenant}:
    parameters:
      - {name: tenant, in: path, required: true, schema: {type: string}, example: acme}
    get:
      operationId: getTenant
      summary: Read the usage of one tenant
      description: Needs the grant `**=admin`. A tenant without a stored object gets 404.
      responses:
        "200":
          description: Its usage and limits
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Tenant"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}:
    parameters:
      - $ref: "#/components/parameters/object"
    get:
      operationId: describeObject
      summary: Read an object's metadata
      responses:
        "200":
          description: The metadata
          headers: {ETag: {$ref: "#/components/headers/ETag"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Metadata"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: deleteObject
      summary: Delete an object
      parameters:
        - $ref: "#/components/parameters/ifMatch"
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/data:
    parameters:
      - $ref: "#/components/parameters/object"
      - $ref: "#/components/parameters/root"
      - $ref: "#/components/parameters/ifMatch"
      - $ref: "#/components/parameters/ifNoneMatch"
    get:
      operationId: readRoot
      summary: Read a whole root
      parameters:
        - $ref: "#/components/parameters/readAs"
        - $ref: "#/components/parameters/bytes"
        - $ref: "#/components/parameters/editor"
        - $ref: "#/components/parameters/at"
      responses:
        "200": {$ref: "#/components/responses/Content"}
        "304": {$ref: "#/components/responses/NotModified"}
        default: {$ref: "#/components/responses/Error"}
    put:
      operationId: writeRoot
      summary: Write a whole root
      parameters:
        - $ref: "#/components/parameters/writeAs"
        - $ref: "#/components/parameters/typed"
        - $ref: "#/components/parameters/bytes"
        - $ref: "#/components/parameters/editor"
      requestBody: {$ref: "#/components/requestBodies/Content"}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}
    patch:
      operationId: patchRoot
      summary: Patch a whole root, all or nothing
      parameters:
        - $ref: "#/components/parameters/patchTyped"
        - $ref: "#/components/parameters/bytes"
      requestBody: {$ref: "#/components/requestBodies/Patch"}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        "415": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/data/{pointer}:
    parameters:
      - $ref: "#/components/parameters/object"
      - name: pointer
        in: path
        required: true
        description: A JSON pointer without its first slash. Its other slashes may be encoded.
        schema: {type: string}
        example: title
      - $ref: "#/components/parameters/root"
      - $ref: "#/components/parameters/ifMatch"
      - $ref: "#/components/parameters/ifNoneMatch"
    get:
      operationId: readValue
      summary: Read a value
      parameters:
        - $ref: "#/components/parameters/readAs"
        - $ref: "#/components/parameters/bytes"
        - $ref: "#/components/parameters/editor"
        - $ref: "#/components/parameters/at"
      responses:
        "200": {$ref: "#/components/responses/Content"}
        "304": {$ref: "#/components/responses/NotModified"}
        default: {$ref: "#/components/responses/Error"}
    put:
      operationId: writeValue
      summary: Write a value; a final "-" in the pointer appends to a list
      parameters:
        - $ref: "#/components/parameters/writeAs"
        - $ref: "#/components/parameters/typed"
        - $ref: "#/components/parameters/bytes"
        - $ref: "#/components/parameters/editor"
      requestBody: {$ref: "#/components/requestBodies/Content"}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: removeValue
      summary: Remove a value
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}
    patch:
      operationId: patchValue
      summary: Patch a value, all or nothing
      parameters:
        - $ref: "#/components/parameters/patchTyped"
        - $ref: "#/components/parameters/bytes"
      requestBody: {$ref: "#/components/requestBodies/Patch"}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        "415": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/edit:
    parameters:
      - $ref: "#/components/parameters/object"
    post:
      operationId: editObject
      summary: Apply several operations in one step, all or none
      description: >-
        A false test gets 409 test_failed, and a change that cannot be merged 409 base_conflict.
        After 504 unknown_outcome, the edit may have been applied.
      parameters:
        - $ref: "#/components/parameters/root"
        - name: as
          in: query
          description: Writes an editor's document in this format; the only operation is then a set
          schema: {type: string, enum: [prosemirror, delta, xml, slate, markdown]}
        - $ref: "#/components/parameters/typed"
        - $ref: "#/components/parameters/bytes"
        - $ref: "#/components/parameters/editor"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/ifNoneMatch"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [ops]
              properties:
                ops: {type: array, maxItems: 10000, items: {$ref: "#/components/schemas/EditOperation"}}
            example:
              ops:
                - {op: test, pointer: /worker}
                - {op: set, pointer: /worker, value: ann}
                - {op: increment, pointer: /tries}
      responses:
        "200":
          description: Done, and stored
          headers: {ETag: {$ref: "#/components/headers/ETag"}}
          content:
            application/json:
              schema:
                type: object
                required: [results]
                properties:
                  results:
                    type: array
                    description: For each operation, the sum of an increment, the value of a get, or null
                    items: {}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/update:
    parameters:
      - $ref: "#/components/parameters/object"
      - {name: format, in: query, schema: {enum: [yjs-v1, yjs-v2], type: string, default: yjs-v1}}
      - $ref: "#/components/parameters/ifMatch"
      - $ref: "#/components/parameters/ifNoneMatch"
    get:
      operationId: exportUpdate
      summary: Export the object as a Yjs update
      parameters:
        - $ref: "#/components/parameters/at"
      responses:
        "200":
          description: The whole object
          headers: {ETag: {$ref: "#/components/headers/ETag"}}
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        "304": {$ref: "#/components/responses/NotModified"}
        default: {$ref: "#/components/responses/Error"}
    post:
      operationId: importUpdate
      summary: Create the object from a Yjs update, or merge the update into it
      parameters:
        - name: access
          in: query
          description: The preset of a new object. The default is `members` with tokens, and otherwise `owner`.
          schema: {$ref: "#/components/schemas/Preset"}
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
      responses:
        "201": {$ref: "#/components/responses/Created"}
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/files:
    parameters:
      - $ref: "#/components/parameters/object"
    get:
      operationId: listFiles
      summary: List up to 1,000 files, in ID order; needs administer
      parameters:
        - {name: after, in: query, description: The previous page's last ID, schema: {type: string}}
      responses:
        "200":
          description: One page of files
          content:
            application/json:
              schema:
                type: object
                required: [files]
                properties:
                  files: {type: array, items: {$ref: "#/components/schemas/StoredFile"}}
        default: {$ref: "#/components/responses/Error"}
    post:
      operationId: uploadFile
      summary: Store a file with the object
      requestBody:
        required: true
        description: The file's bytes, not a form. Content-Type becomes its type. A partial Content-Range is rejected.
        content:
          # Generated clients send the first type.
          application/octet-stream:
            schema: {type: string, format: binary}
          "*/*":
            schema: {type: string, format: binary}
      responses:
        "201":
          description: The file is stored. Write this reference into the object.
          headers:
            Location: {schema: {type: string}}
            ETag: {$ref: "#/components/headers/FileETag"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/FileReference"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/files/{id}:
    parameters:
      - $ref: "#/components/parameters/object"
      - {name: id, in: path, required: true, description: The member "file" of a reference, schema: {type: string}}
    get:
      operationId: downloadFile
      summary: Download a file, or one range of it
      description: A script or style sheet is served as application/octet-stream.
      parameters:
        - {name: name, in: query, description: The name under which a browser saves the file, schema: {type: string}}
        - {name: link, in: query, description: From getFileLink; takes the place of a token, schema: {type: string}}
        - {name: Range, in: header, description: Ignored if it is invalid or has several ranges, schema: {type: string}}
        - {name: If-Range, in: header, schema: {type: string}}
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/ifNoneMatch"
      responses:
        "200":
          description: The file, as an attachment
          headers: {ETag: {$ref: "#/components/headers/FileETag"}}
          content:
            "*/*":
              schema: {type: string, format: binary}
        "206":
          description: The range
          headers:
            ETag: {$ref: "#/components/headers/FileETag"}
            Content-Range: {schema: {type: string}}
          content:
            "*/*":
              schema: {type: string, format: binary}
        "304": {$ref: "#/components/responses/NotModified"}
        "416": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: deleteFile
      summary: Delete a file, even if the object refers to it
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/link/{id}:
    parameters:
      - $ref: "#/components/parameters/object"
      - {name: id, in: path, required: true, description: The member "file" of a reference, schema: {type: string}}
    get:
      operationId: getFileLink
      summary: Get a link to a file, which needs no token and can be cached
      parameters:
        - {name: name, in: query, description: The name under which a browser saves the file, schema: {type: string}}
      responses:
        "200":
          description: The link
          content:
            application/json:
              schema:
                type: object
                required: [url, expires_ms, valid_ms]
                properties:
                  url: {type: string, description: Its path and query}
                  expires_ms: {type: integer, format: int64, description: Its end in milliseconds since 1970}
                  valid_ms: {type: integer, format: int64, description: The milliseconds until then}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/compact:
    parameters:
      - $ref: "#/components/parameters/object"
    post:
      operationId: compactObject
      summary: Compact the object now, or turn automatic compaction on or off
      parameters:
        - $ref: "#/components/parameters/ifMatch"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                auto: {type: boolean}
                erase_history: {type: boolean, description: Also erase all versions. Needs the right to delete.}
            example: {}
      responses:
        "200":
          description: The object was compacted
          content:
            application/json:
              schema:
                type: object
                required: [bytes_before, bytes_after]
                properties:
                  bytes_before: {type: integer, format: int64}
                  bytes_after: {type: integer, format: int64}
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/usage:
    parameters:
      - $ref: "#/components/parameters/object"
    get:
      operationId: getUsage
      summary: Measure the object, for its administrators
      responses:
        "200":
          description: Its bytes and its last change
          content:
            application/json:
              schema:
                type: object
                required: [stored_bytes, history_bytes, file_bytes, changed_ms]
                properties:
                  stored_bytes: {type: integer, format: int64}
                  history_bytes: {type: integer, format: int64}
                  file_bytes: {type: integer, format: int64}
                  changed_ms:
                    type: [integer, "null"]
                    format: int64
                    description: The time of the last edit; null if an earlier release did not keep it
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/erase-identity:
    parameters:
      - $ref: "#/components/parameters/object"
    post:
      operationId: eraseIdentity
      summary: Erase an identity from the hub's records of the object, but not from its content
      description: Needs the grant `**=admin`. It also works on a deleted object.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [identity]
              properties:
                identity: {$ref: "#/components/schemas/Identity"}
                dry_run: {type: boolean, default: false}
                lift_kicks: {type: boolean, default: false}
            example: {identity: "hyperty://example.org/eve"}
      responses:
        "200":
          description: Whether the records have changed, and where the identity remains
          content:
            application/json:
              schema:
                type: object
                required: [url, changed, remains]
                properties:
                  url: {type: string}
                  changed: {type: boolean}
                  remains: {type: array, items: {type: string, enum: [owner, rules, kick]}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/history:
    parameters:
      - $ref: "#/components/parameters/object"
    get:
      operationId: listVersions
      summary: List versions, oldest first
      parameters:
        - {name: after, in: query, schema: {type: integer, format: int64}}
        - {name: before, in: query, schema: {type: integer, format: int64}}
        - {name: limit, in: query, schema: {type: integer, format: int64}, example: 10}
        - {name: named, in: query, description: Only named versions, schema: {type: boolean}}
      responses:
        "200":
          description: One page of versions
          content:
            application/json:
              schema:
                type: object
                required: [first, last, versions]
                properties:
                  first: {type: integer, format: int64}
                  last: {type: integer, format: int64}
                  versions: {type: array, items: {$ref: "#/components/schemas/Version"}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/history/{version}:
    parameters:
      - $ref: "#/components/parameters/object"
      - name: version
        in: path
        required: true
        description: A version's number, its name, or an ISO 8601 time
        schema: {type: string}
        example: "1"
    put:
      operationId: nameVersion
      summary: Name a version
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string}
            example: {name: first draft}
      responses:
        "200":
          description: The version
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Version"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: unnameVersion
      summary: Remove a version's name
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/revert:
    parameters:
      - $ref: "#/components/parameters/object"
    post:
      operationId: revertObject
      summary: Restore a version's content as a new change
      parameters:
        - $ref: "#/components/parameters/ifMatch"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [at]
              properties:
                at: {$ref: "#/components/schemas/At"}
                only:
                  type: array
                  description: The paths to restore, such as /text or ROOT:/text; everything by default
                  items: {type: string}
            example: {at: 1}
      responses:
        "200":
          description: The newest version
          content:
            application/json:
              schema:
                type: object
                required: [version, changed]
                properties:
                  version: {type: integer, format: int64}
                  changed: {type: boolean}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/subscribers:
    parameters:
      - $ref: "#/components/parameters/object"
    get:
      operationId: listSubscribers
      summary: List the subscribed sessions
      responses:
        "200":
          description: All sessions if the caller may administer, and otherwise its own
          content:
            application/json:
              schema:
                type: object
                required: [count, all, subscribers]
                properties:
                  count: {type: integer, format: int64}
                  all: {type: boolean}
                  subscribers: {type: array, items: {$ref: "#/components/schemas/Subscriber"}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/rules:
    parameters:
      - $ref: "#/components/parameters/object"
    get:
      operationId: readRules
      summary: Read the rules, with a preset expanded
      parameters:
        - {name: scope, in: query, schema: {type: string, enum: [object, hub], default: object}}
      responses:
        "200":
          description: The rules
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RuleSet"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/check:
    parameters:
      - $ref: "#/components/parameters/object"
    post:
      operationId: checkAccess
      summary: Explain what the rules allow; changes nothing
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                identity: {$ref: "#/components/schemas/Identity"}
                action: {type: string, description: Each action by default}
                root: {type: string, default: data}
                path: {type: string, description: The JSON pointer of a write}
                value: {description: The value that is written there}
                grant: {type: string, enum: [reader, writer, owner, admin]}
                groups: {type: array, items: {type: string}}
                roles: {type: array, items: {type: string}}
            example: {identity: "hyperty://example.org/bob", action: write, path: /title}
      responses:
        "200":
          description: The decisions, whether they allow or deny
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AccessCheck"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/schema:
    parameters:
      - $ref: "#/components/parameters/object"
    put:
      operationId: setSchema
      summary: Change the schema and the content in one step
      description: Content that would not fit gets 422, and nothing changes.
      parameters:
        - $ref: "#/components/parameters/typed"
        - $ref: "#/components/parameters/ifMatch"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [schema]
              properties:
                schema: {description: "A JSON Schema, or null for none"}
                operations: {type: array, maxItems: 10000, items: {$ref: "#/components/schemas/EditOperation"}}
                min_app_version: {$ref: "#/components/schemas/MinAppVersion"}
                if_epoch: {type: integer, format: int64}
                dry_run: {type: boolean, default: false}
            example:
              schema: {required: [due]}
              operations:
                - {op: set, pointer: /due, value: Friday}
      responses:
        "200":
          description: Done and stored, or the result of a dry run
          headers: {ETag: {$ref: "#/components/headers/ETag"}}
          content:
            application/json:
              schema:
                type: object
                required: [changed, epoch, warnings]
                properties:
                  changed: {type: boolean}
                  epoch: {type: integer, format: int64}
                  warnings: {type: array, items: {type: string}}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/access:
    parameters:
      - $ref: "#/components/parameters/object"
    put:
      operationId: replaceRules
      summary: Replace the access rules
      parameters:
        - $ref: "#/components/parameters/ifMatch"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Access"}
            example: private
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/members/{identity}:
    parameters:
      - $ref: "#/components/parameters/object"
      - {name: identity, in: path, required: true, description: "An identity, or group:NAME", schema: {type: string}, example: "hyperty://example.org/bob"}
      - $ref: "#/components/parameters/ifMatch"
    put:
      operationId: setMember
      summary: Invite an identity with a role, or change its role
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [role]
              properties:
                role: {$ref: "#/components/schemas/MemberRole"}
            example: {role: editor}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: removeMember
      summary: Remove a member, which may be the caller, without a ban
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/invite:
    parameters:
      - $ref: "#/components/parameters/object"
    post:
      operationId: invite
      summary: Invite an identity
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [identity]
              properties:
                identity: {$ref: "#/components/schemas/Identity"}
            example: {identity: "hyperty://example.org/bob"}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/kick:
    parameters:
      - $ref: "#/components/parameters/object"
    post:
      operationId: kick
      summary: Ban an identity until it is invited again
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [identity]
              properties:
                identity: {$ref: "#/components/schemas/Identity"}
                reason: {type: string}
            example: {identity: "hyperty://example.org/bob", reason: left the team}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/transfer:
    parameters:
      - $ref: "#/components/parameters/object"
    post:
      operationId: transfer
      summary: Offer the object to another owner
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [to]
              properties:
                to: {type: string, description: An identity; the empty string withdraws the offer}
                at_once: {type: boolean, default: false}
                leave: {type: boolean, default: false}
            example: {to: "hyperty://example.org/bob"}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/accept:
    parameters:
      - $ref: "#/components/parameters/object"
    post:
      operationId: accept
      summary: Accept an offer of ownership, or an invitation
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/decline:
    parameters:
      - $ref: "#/components/parameters/object"
    post:
      operationId: decline
      summary: Decline an offer of ownership, or an invitation
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                reason: {type: string}
            example: {reason: no time}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/execute/{method}:
    parameters:
      - $ref: "#/components/parameters/object"
      - {name: method, in: path, required: true, schema: {type: string}, example: add}
    post:
      operationId: execute
      summary: Call a method of the owner's program
      requestBody:
        content:
          application/json:
            schema: {description: The method's parameters}
            example: [1, 2]
      responses:
        "200":
          description: The method's result
          content:
            application/json:
              schema: {}
        default: {$ref: "#/components/responses/Error"}

  /api/v1/objects/{object}/event/{name}:
    parameters:
      - $ref: "#/components/parameters/object"
      - {name: name, in: path, required: true, schema: {type: string}, example: rang}
    post:
      operationId: sendEvent
      summary: Send an event to the current subscribers
      requestBody:
        content:
          application/json:
            schema: {description: The event's value}
            example: {at: the door}
      responses:
        "204": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Error"}

  /healthz:
    get:
      operationId: checkHealth
      summary: Check that the process runs
      security: []
      responses:
        "200": {$ref: "#/components/responses/Status"}

  /readyz:
    get:
      operationId: checkReadiness
      summary: Check that the hub accepts and stores changes
      security: []
      responses:
        "200": {$ref: "#/components/responses/Status"}
        "503": {$ref: "#/components/responses/Error"}

  /metrics:
    get:
      operationId: readMetrics
      summary: Read the metrics
      security: []
      responses:
        "200":
          description: Prometheus text format
          content:
            text/plain:
              schema: {type: string}

webhooks:
  objectEvent:
    post:
      operationId: receiveObjectEvent
      # Without a tag, openapi-generator writes this operation over the file with all the others.
      tags: [webhooks]
      summary: An object was created, changed or deleted
      description: Signed as the Standard Webhooks specification says, and delivered at least once.
      security: []
      parameters:
        - {name: webhook-id, in: header, required: true, schema: {type: string}}
        - {name: webhook-timestamp, in: header, required: true, schema: {type: integer, format: int64}}
        - {name: webhook-signature, in: header, required: true, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/WebhookEvent"}
      responses:
        2XX: {description: Received. The hub retries after any other status.}

components:
  securitySchemes:
    bearer: {type: http, scheme: bearer, bearerFormat: JWT}
    queryToken: {type: apiKey, in: query, name: token}
    claimedIdentity:
      type: apiKey
      in: query
      name: identity
      description: The caller, on a hub without authentication

  parameters:
    object:
      name: object
      in: path
      required: true
      description: An object URL or a Yjs room name
      schema: {type: string}
      example: comm://example.org/board
    root:
      name: root
      in: query
      description: A Yjs root other than "data", as NAME or NAME:map, :array, :text or :xml
      schema: {type: string}
    at:
      name: at
      in: query
      description: Reads an earlier version, given by its number, its name, or an ISO 8601 time
      schema: {type: string}
    readAs:
      name: as
      in: query
      description: Reads an editor's document in this format
      schema: {type: string, enum: [prosemirror, delta, xml, slate, markdown, html]}
    writeAs:
      name: as
      in: query
      description: An editor's format, or how to store the value
      schema: {type: string, enum: [prosemirror, delta, xml, slate, markdown, text, replace]}
    editor:
      name: editor
      in: query
      description: The editor's schema for Markdown and HTML; tiptap, prosemirror, milkdown or a JSON description
      schema: {type: string}
    typed:
      name: typed
      in: query
      description: If false, a $type member in the body is data and names no stored kind
      schema: {type: boolean, default: true}
    bytes:
      name: bytes
      in: query
      description: 'Reads and writes bytes as {"$bytes": "BASE64"}'
      schema: {type: string, enum: [base64]}
    patchTyped:
      name: typed
      in: query
      description: If true, a $type member in the patch names a stored kind
      schema: {type: boolean, default: false}
    ifMatch: {name: If-Match, in: header, schema: {type: string}}
    ifNoneMatch: {name: If-None-Match, in: header, schema: {type: string}}

  headers:
    ETag:
      description: The state of the whole object, for conditional requests
      schema: {type: string}
    FileETag:
      description: The file's ID, in quotes
      schema: {type: string}

  requestBodies:
    Content:
      required: true
      content:
        application/json:
          schema: {description: Any JSON value; a string with as=xml or as=markdown}
          example: {title: Plan B}
        application/xml:
          schema: {type: string, description: With as=xml}
        text/markdown:
          schema: {type: string, description: With as=markdown}
    Patch:
      required: true
      description: A failed test gets 409 test_failed, and a missing path 409 no_value
      content:
        application/json-patch+json:
          schema: {type: array, description: RFC 6902, items: {$ref: "#/components/schemas/PatchOperation"}}
          example: [{op: replace, path: "", value: {title: Plan B}}]
        application/merge-patch+json:
          schema: {description: Any JSON value; RFC 7396}
          example: {title: Plan B, draft: null}

  responses:
    Done:
      description: Done, and stored
    NotModified:
      description: If-None-Match lists the current ETag
    Created:
      description: The object was created
      headers:
        Location: {schema: {type: string}}
      content:
        application/json:
          schema: {$ref: "#/components/schemas/CreatedObject"}
    Content:
      description: The value
      headers: {ETag: {$ref: "#/components/headers/ETag"}}
      content:
        application/json:
          schema: {description: Any JSON value}
        application/xml:
          schema: {type: string, description: With as=xml}
        text/markdown:
          schema: {type: string, description: With as=markdown}
        text/html:
          schema: {type: string, description: With as=html}
    Status:
      description: The check passed
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Status"}
    Error:
      description: A failure; errors.md lists the codes and reasons
      headers:
        Retry-After: {description: Seconds; with 429 and 503, schema: {type: integer, format: int64}}
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Failure"}

  schemas:
    CreatedObject:
      type: object
      required: [url]
      properties:
        url: {type: string}
        warnings: {type: array, items: {type: string}}
    Status:
      type: object
      required: [status]
      properties:
        status: {type: string}
    Failure:
      type: object
      required: [error]
      properties:
        error:
          type: object
          required: [code, reason, message]
          properties:
            code: {type: string}
            reason: {type: string}
            message: {type: string}
    Identity: {type: string, description: "hyperty://DOMAIN/NAME"}
    MinAppVersion: {type: integer, format: int64, minimum: 0, description: The lowest application version that may subscribe}
    Preset: {type: string, enum: [owner, open, private, members]}
    MemberRole: {type: [string, "null"], description: "A name such as editor or viewer, or null for none"}
    RuleSet:
      type: object
      description: See the access guide
      required: [rules]
      properties:
        version: {type: integer, format: int64, enum: [1, 2], default: 2}
        combine: {type: string}
        rules: {type: array, items: {type: object}}
    Access:
      oneOf:
        - $ref: "#/components/schemas/Preset"
        - $ref: "#/components/schemas/RuleSet"
    At:
      description: A version's number, its name, or an ISO 8601 time
      oneOf:
        - {type: integer, format: int64}
        - {type: string}
    EditOperation:
      type: object
      description: See the guide to conditional writes
      required: [op, pointer]
      properties:
        op: {type: string, enum: [set, replace, text, add, delete, move, copy, merge, increment, test, get]}
        pointer: {type: string, description: A JSON pointer}
        value: {description: "Without it, test requires that nothing is there, and increment adds 1"}
        from: {type: string, description: The source of move and copy}
        base: {description: "For set: the value that the caller had read"}
    PatchOperation:
      type: object
      required: [op, path]
      properties:
        op: {type: string, enum: [add, remove, replace, move, copy, test]}
        path: {type: string}
        from: {type: string}
        value: {}
    ListEntry:
      type: object
      required: [url]
      properties:
        url: {type: string}
        owner: {type: string}
        access: {$ref: "#/components/schemas/Access"}
        durable: {type: boolean}
        created_ms: {type: integer, format: int64}
        deleted: {type: boolean, description: Only with `all`}
    Tenant:
      type: object
      required: [name, objects, stored_bytes, history_bytes, file_bytes, total_bytes, unmeasured, memory_bytes, limits]
      properties:
        name: {type: string, description: Percent-encoded as in its URLs}
        objects: {type: integer, format: int64}
        stored_bytes: {type: integer, format: int64}
        history_bytes: {type: integer, format: int64}
        file_bytes: {type: integer, format: int64}
        deleted_bytes: {type: integer, format: int64, description: What deleted objects leave}
        total_bytes: {type: integer, format: int64}
        unmeasured: {type: integer, format: int64, description: Objects that count without their content}
        memory_bytes: {type: integer, format: int64, description: On the hub that answers}
        list_bytes: {type: integer, format: int64, description: The part of `memory_bytes` that lists take}
        limits:
          type: object
          description: Null stands for no limit
          required: [total_bytes, objects, memory_bytes, written_bytes]
          properties:
            total_bytes: {type: [integer, "null"], format: int64}
            objects: {type: [integer, "null"], format: int64}
            memory_bytes: {type: [integer, "null"], format: int64}
            written_bytes:
              type: [object, "null"]
              required: [limit, seconds]
              properties:
                limit: {type: integer, format: int64}
                seconds: {type: integer, format: int64}
            scan_ms:
              type: [object, "null"]
              required: [limit, seconds]
              properties:
                limit: {type: integer, format: int64}
                seconds: {type: integer, format: int64}
    QueryEntry:
      type: object
      required: [url, value]
      properties:
        url: {type: string}
        owner: {type: string}
        access: {$ref: "#/components/schemas/Access"}
        durable: {type: boolean}
        created_ms: {type: integer, format: int64}
        version: {type: string, description: "With `versions`: the ETag, without its quotes"}
        changed_ms: {type: [integer, "null"], format: int64, description: With `versions`}
        value: {type: object, additionalProperties: true, description: "The paths of `only`, `where` and `order`"}
        excerpt: {type: string, description: The plain text around what `search` has found}
        error:
          type: object
          description: Why `value` is empty
          required: [code, reason, message]
          properties:
            code: {type: integer, format: int64}
            reason: {type: string}
            message: {type: string}
    FileReference:
      type: object
      required: [file, size, type]
      properties:
        file: {type: string, description: The file's ID}
        size: {type: integer, format: int64, description: In bytes}
        type: {type: string, description: The media type}
    StoredFile:
      type: object
      required: [file, size, type, by, created_ms]
      properties:
        file: {type: string}
        size: {type: integer, format: int64}
        type: {type: string}
        by: {$ref: "#/components/schemas/Identity"}
        created_ms: {type: integer, format: int64}
    Metadata:
      type: object
      required: [url, owner, access, roots]
      properties:
        url: {type: string}
        owner: {type: string}
        access: {$ref: "#/components/schemas/Access"}
        parent: {type: [string, "null"], description: The object from which this subdocument inherits its permissions}
        epoch: {type: integer, format: int64}
        incarnation: {type: string}
        seq: {type: integer, format: int64}
        durable: {type: boolean}
        schema: {description: A JSON Schema or null}
        min_app_version: {$ref: "#/components/schemas/MinAppVersion"}
        created_ms: {type: integer, format: int64}
        invited: {type: array, items: {$ref: "#/components/schemas/Identity"}}
        members:
          type: array
          items:
            type: object
            required: [identity, role]
            properties:
              identity: {type: string, description: "hyperty://DOMAIN/NAME, or group:NAME"}
              role: {$ref: "#/components/schemas/MemberRole"}
        kicked:
          type: [array, "null"]
          description: Null unless the caller may administer
          items:
            type: object
            required: [identity, reason]
            properties:
              identity: {$ref: "#/components/schemas/Identity"}
              reason: {type: string}
        offered_to: {type: [string, "null"]}
        declined:
          type: array
          items:
            type: object
            properties: {by: {type: string}, what: {type: string}, reason: {type: string}}
        subscribers: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        content_bytes: {type: integer, format: int64}
        files: {type: [integer, "null"], format: int64, description: Null if rules hide a part from the caller}
        file_bytes: {type: [integer, "null"], format: int64, description: Null if rules hide a part from the caller}
        auto_compact: {type: boolean}
        history: {type: boolean}
        state_vector: {type: object, additionalProperties: {type: integer, format: int64}}
        roots: {type: object, description: The kind of each root, additionalProperties: {type: string}}
        warnings: {type: array, items: {type: string}}
    Version:
      type: object
      required: [version, by, time]
      properties:
        version: {type: integer, format: int64}
        by: {type: string}
        time: {type: string, format: date-time}
        name: {type: string}
    Subscriber:
      type: object
      required: [identity, protocol]
      properties:
        identity: {$ref: "#/components/schemas/Identity"}
        protocol: {type: string, enum: [sync-api, yjs], description: yjs for a Yjs provider}
        may_write: {type: string, enum: [all, none, paths]}
        congested: {type: boolean, description: True while the session reads too slowly to get each update}
        client: {type: [integer, "null"], format: int64, description: The Yjs client ID of its presence}
    AccessCheck:
      type: object
      required: [identity, decisions]
      properties:
        decisions:
          type: array
          items:
            type: object
            required: [action, allow, rule]
            properties:
              action: {type: string}
              allow: {type: boolean}
              rule:
                type: string
                description: 'A rule''s name, "hub: NAME" for a hub-wide rule, grant, kicked, or default if no rule applies'
              message: {type: string}
              data:
                type: array
                description: What each "at:" has read, unless the caller reads only a part
                items: {type: string}
        identity: {$ref: "#/components/schemas/Identity"}
        grant: {type: string, description: The role of the checked subject}
        owner: {type: boolean, description: Whether the subject is the owner}
        invited: {type: boolean, description: Whether the subject is invited}
        member_role: {$ref: "#/components/schemas/MemberRole"}
        group_roles: {type: array, description: The roles that the subject has through groups that are members, items: {type: string}}
        memberships:
          type: object
          description: For each group and role in the object's rules, whether the subject is in it
          additionalProperties: {type: boolean}
        node: {type: string, description: "The path as rules see it, with * for list elements"}
        exists: {type: boolean, description: Whether a value is there}
        creator: {type: [string, "null"], description: The identity that created that value}
        rules_below:
          type: boolean
          description: True if rules for deeper paths may hide a part of the value, or forbid its removal
    WebhookEvent:
      type: object
      required: [type, timestamp, data]
      properties:
        type: {type: string, enum: [object.created, object.changed, object.deleted]}
        timestamp: {type: string, format: date-time}
        data:
          type: object
          required: [url, path, authors]
          properties:
            url: {type: string}
            path: {type: string, description: The object's path in this API}
            room: {type: string, description: The name of a Yjs room}
            authors: {type: array, items: {$ref: "#/components/schemas/Identity"}}
