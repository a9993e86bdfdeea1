// Roles are created, changed and dropped.
CREATE ROLE anna WITH PASSWORD = 'secret' AND LOGIN = true
CREATE ROLE anna
-> INVALID anna already exists
CREATE ROLE IF NOT EXISTS anna WITH SUPERUSER = true
CREATE ROLE 'Bob Smith' WITH LOGIN = false
CREATE ROLE "Carl"
CREATE ROLE Readers
CREATE USER dora WITH PASSWORD 'secret'
CREATE USER boss WITH PASSWORD 'secret' SUPERUSER
CREATE USER IF NOT EXISTS dora WITH PASSWORD 'other' NOSUPERUSER
CREATE ROLE ''
-> INVALID Role name can't be an empty string
CREATE ROLE twice WITH LOGIN = true AND LOGIN = false
-> SYNTAX_ERROR
CREATE ROLE both WITH PASSWORD = 'a' AND HASHED PASSWORD = '$2a$04$abcdefghijklmnopqrstuuK6UeLqXfTz1gTq0eE8V2GpNvG0pGm6u'
-> SYNTAX_ERROR
CREATE ROLE hashed WITH HASHED PASSWORD = 'secret'
-> INVALID Invalid hashed password value. Please use jBcrypt.
=> INVALID Invalid hashed password value. Please use bcrypt, with a cost of at most 14
// A login with a hash of a greater cost would take many seconds.
CREATE ROLE hashed WITH HASHED PASSWORD = '$2a$04$AQZEMBZNgow0MdtYcbGeI.WmWQg5KrgHcV3nLU8m55bztTxU.XESi' AND LOGIN = true
LIST ROLES
-- as hashed
-> role text | super boolean | login boolean | options map<text, text> | datacenters text
-> 'hashed' | false | true | {} | 'ALL'
LIST ROLES
-> role text | super boolean | login boolean | options map<text, text> | datacenters text
-> 'Bob Smith' | false | false | {} | 'n/a'
-> 'Carl' | false | false | {} | 'n/a'
-> 'admin' | true | true | {} | 'ALL'
-> 'anna' | false | true | {} | 'ALL'
-> 'boss' | true | true | {} | 'ALL'
-> 'dora' | false | true | {} | 'ALL'
-> 'hashed' | false | true | {} | 'ALL'
-> 'readers' | false | false | {} | 'n/a'
LIST USERS
-> name text | super boolean | datacenters text
-> 'admin' | true | 'ALL'
-> 'anna' | false | 'ALL'
-> 'boss' | true | 'ALL'
-> 'dora' | false | 'ALL'
-> 'hashed' | false | 'ALL'
ALTER ROLE nobody WITH LOGIN = true
-> INVALID Role nobody doesn't exist
ALTER ROLE IF EXISTS nobody WITH LOGIN = true
ALTER ROLE anna
-> INVALID ALTER [ROLE|USER] can't be empty
ALTER ROLE admin WITH SUPERUSER = false
-> UNAUTHORIZED You aren't allowed to alter your own superuser status or that of a role granted to you
ALTER USER boss NOSUPERUSER
ALTER USER boss WITH PASSWORD 'secret' SUPERUSER
DROP ROLE nobody
-> INVALID nobody doesn't exist
DROP ROLE IF EXISTS nobody
DROP ROLE admin
-> INVALID Cannot DROP primary role for current login
DROP USER 'hashed'
DROP ROLE 'Bob Smith'
DROP ROLE "Carl"
SELECT role, can_login, is_superuser, member_of FROM system_auth.roles WHERE role = 'anna'
-> role text | can_login boolean | is_superuser boolean | member_of set<text>
-> 'anna' | true | false | null

// Logins
SELECT key FROM system.local
-- as hashed
-> no login: Provided username hashed and/or password are incorrect
SELECT key FROM system.local
-- as readers
-> no login: Provided username readers and/or password are incorrect
ALTER ROLE dora WITH PASSWORD = 'changed'
SELECT key FROM system.local
-- as dora
-> no login: Provided username dora and/or password are incorrect
ALTER ROLE dora WITH PASSWORD = 'secret' AND LOGIN = false
SELECT key FROM system.local
-- as dora
-> no login: dora is not permitted to log in
ALTER ROLE dora WITH LOGIN = true
SELECT key FROM system.local
-- as dora
-> key text
-> 'local'

// Data centres
ALTER ROLE dora WITH ACCESS TO DATACENTERS {'nowhere'}
-> INVALID Invalid value(s) for DATACENTERS '[nowhere]',All values must be valid datacenters
ALTER ROLE dora WITH ACCESS TO DATACENTERS {'datacenter1'}
LIST ROLES
-- as dora
-> role text | super boolean | login boolean | options map<text, text> | datacenters text
-> 'dora' | false | true | {} | 'datacenter1'
SELECT * FROM system_auth.network_permissions WHERE role = 'roles/dora'
-> role text | dcs set<text>
-> 'roles/dora' | {'datacenter1'}
ALTER ROLE dora WITH ACCESS TO ALL DATACENTERS
LIST ROLES
-- as dora
-> role text | super boolean | login boolean | options map<text, text> | datacenters text
-> 'dora' | false | true | {} | 'ALL'

// Roles inherit from other roles.
CREATE ROLE staff
GRANT readers TO staff
GRANT staff TO anna
GRANT staff TO anna
-> INVALID anna is a member of staff
GRANT readers TO anna
-> INVALID anna is a member of readers
GRANT anna TO readers
-> INVALID anna is a member of readers
GRANT anna TO anna
-> INVALID anna is a member of anna
GRANT nobody TO anna
-> INVALID nobody doesn't exist
GRANT staff TO nobody
-> INVALID nobody doesn't exist
LIST ROLES OF anna
-> role text | super boolean | login boolean | options map<text, text> | datacenters text
-> 'anna' | false | true | {} | 'ALL'
-> 'readers' | false | false | {} | 'n/a'
-> 'staff' | false | false | {} | 'n/a'
LIST ROLES OF anna NORECURSIVE
-> role text | super boolean | login boolean | options map<text, text> | datacenters text
-> 'anna' | false | true | {} | 'ALL'
-> 'staff' | false | false | {} | 'n/a'
LIST ROLES OF nobody
-> INVALID <role nobody> doesn't exist
SELECT role, member_of FROM system_auth.roles WHERE role = 'anna'
-> role text | member_of set<text>
-> 'anna' | {'staff'}
SELECT * FROM system_auth.role_members WHERE role = 'staff'
-> role text | member text
-> 'staff' | 'anna'
LIST ROLES
-- as anna
-> role text | super boolean | login boolean | options map<text, text> | datacenters text
-> 'anna' | false | true | {} | 'ALL'
-> 'readers' | false | false | {} | 'n/a'
-> 'staff' | false | false | {} | 'n/a'
LIST ROLES NORECURSIVE
-- as anna
-> role text | super boolean | login boolean | options map<text, text> | datacenters text
-> 'anna' | false | true | {} | 'ALL'
-> 'staff' | false | false | {} | 'n/a'
LIST ROLES OF staff
-- as anna
-> role text | super boolean | login boolean | options map<text, text> | datacenters text
-> 'readers' | false | false | {} | 'n/a'
-> 'staff' | false | false | {} | 'n/a'
LIST ROLES OF dora
-- as anna
-> UNAUTHORIZED You are not authorized to view roles granted to dora 
LIST USERS
-- as anna
-> name text | super boolean | datacenters text
-> 'anna' | false | 'ALL'
REVOKE readers FROM anna
-> INVALID anna is not a member of readers
REVOKE nobody FROM anna
-> INVALID nobody doesn't exist
REVOKE staff FROM anna
GRANT staff TO anna
DROP ROLE staff
LIST ROLES OF anna
-> role text | super boolean | login boolean | options map<text, text> | datacenters text
-> 'anna' | false | true | {} | 'ALL'

// An ordinary role may change only its own password.
ALTER ROLE anna WITH PASSWORD = 'secret'
-- as anna
ALTER ROLE anna WITH LOGIN = false
-- as anna
-> UNAUTHORIZED You aren't allowed to alter LOGIN
ALTER ROLE anna WITH SUPERUSER = true
-- as anna
-> UNAUTHORIZED You aren't allowed to alter your own superuser status or that of a role granted to you
ALTER ROLE anna WITH ACCESS TO ALL DATACENTERS
-- as anna
-> UNAUTHORIZED Only superusers are allowed to alter access to datacenters.
ALTER ROLE dora WITH PASSWORD = 'mine'
-- as anna
-> UNAUTHORIZED User anna does not have sufficient privileges to perform the requested operation
CREATE ROLE mine
-- as anna
-> UNAUTHORIZED User anna does not have sufficient privileges to perform the requested operation
DROP ROLE dora
-- as anna
-> UNAUTHORIZED User anna does not have sufficient privileges to perform the requested operation
DROP ROLE anna
-- as anna
-> UNAUTHORIZED User anna does not have sufficient privileges to perform the requested operation
GRANT boss TO anna
-- as anna
-> UNAUTHORIZED User anna does not have sufficient privileges to perform the requested operation
REVOKE readers FROM dora
-- as anna
-> UNAUTHORIZED User anna does not have sufficient privileges to perform the requested operation
SELECT role FROM system_auth.roles
-- as anna
-> UNAUTHORIZED User anna has no SELECT permission on <table system_auth.roles> or any of its parents

// A role that administers other roles
GRANT CREATE ON ALL ROLES TO anna
CREATE ROLE mine WITH SUPERUSER = true
-- as anna
-> UNAUTHORIZED Only superusers can create a role with superuser status
CREATE ROLE mine WITH PASSWORD = 'secret'
-- as anna
LIST ALL PERMISSIONS OF anna
-- as anna
-> role text | username text | resource text | permission text
-> 'anna' | 'anna' | '<all roles>' | 'CREATE'
-> 'anna' | 'anna' | '<role mine>' | 'ALTER'
-> 'anna' | 'anna' | '<role mine>' | 'DROP'
-> 'anna' | 'anna' | '<role mine>' | 'AUTHORIZE'
-> 'anna' | 'anna' | '<role mine>' | 'DESCRIBE'
ALTER ROLE mine WITH LOGIN = true
-- as anna
ALTER ROLE mine WITH SUPERUSER = true
-- as anna
-> UNAUTHORIZED Only superusers are allowed to alter superuser status
GRANT mine TO dora
-- as anna
GRANT readers TO mine
-- as anna
-> UNAUTHORIZED User anna does not have sufficient privileges to perform the requested operation
DROP ROLE mine
-- as anna
LIST ALL PERMISSIONS OF anna
-> role text | username text | resource text | permission text
-> 'anna' | 'anna' | '<all roles>' | 'CREATE'
GRANT DROP ON ALL ROLES TO anna
DROP ROLE boss
-- as anna
-> UNAUTHORIZED Only superusers can drop a role with superuser status
DROP ROLE anna
-- as anna
-> INVALID Cannot DROP primary role for current login
GRANT DESCRIBE ON ALL ROLES TO anna
LIST ROLES
-- as anna
-> role text | super boolean | login boolean | options map<text, text> | datacenters text
-> 'admin' | true | true | {} | 'ALL'
-> 'anna' | false | true | {} | 'ALL'
-> 'boss' | true | true | {} | 'ALL'
-> 'dora' | false | true | {} | 'ALL'
-> 'readers' | false | false | {} | 'n/a'
LIST ALL PERMISSIONS OF dora
-- as anna

// A superuser's status is inherited.
GRANT boss TO dora
CREATE ROLE other WITH SUPERUSER = true
-- as dora
ALTER ROLE boss WITH SUPERUSER = false
-- as dora
-> UNAUTHORIZED You aren't allowed to alter your own superuser status or that of a role granted to you
LIST ROLES OF dora
-> role text | super boolean | login boolean | options map<text, text> | datacenters text
-> 'boss' | true | true | {} | 'ALL'
-> 'dora' | false | true | {} | 'ALL'
LIST USERS
-> name text | super boolean | datacenters text
-> 'admin' | true | 'ALL'
-> 'anna' | false | 'ALL'
-> 'boss' | true | 'ALL'
-> 'dora' | true | 'ALL'
DROP ROLE dora
-- as anna
-> UNAUTHORIZED Only superusers can drop a role with superuser status

// Identities of certificates
ADD IDENTITY 'spiffe://shop/web' TO ROLE 'anna'
ADD IDENTITY 'spiffe://shop/web' TO ROLE 'dora'
-> INVALID spiffe://shop/web already exists
ADD IDENTITY IF NOT EXISTS 'spiffe://shop/web' TO ROLE 'dora'
ADD IDENTITY 'spiffe://shop/other' TO ROLE 'nobody'
-> INVALID Can not add identity for non-existent role 'nobody'
ADD IDENTITY 'spiffe://shop/boss' TO ROLE 'boss'
-- as anna
-> UNAUTHORIZED Only superusers can bind identities to a role with superuser status
SELECT * FROM system_auth.identity_to_role
-> identity text | role text
-> 'spiffe://shop/web' | 'anna'
DROP IDENTITY 'spiffe://shop/web'
DROP IDENTITY 'spiffe://shop/web'
-> INVALID identity 'spiffe://shop/web' doesn't exist
DROP IDENTITY IF EXISTS 'spiffe://shop/web'
