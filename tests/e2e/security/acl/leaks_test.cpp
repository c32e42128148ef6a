// Plants a unique marker in every field and configuration key that can hold a secret, then searches
// all outputs for the markers. Only a response whose purpose is to return a secret to its owner may
// contain that secret.
#include <google/protobuf/descriptor.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <set>

#include "agent/config/keys.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/schema/csi.pb.h"
#include "engine/schema/json.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/schema/options.pb.h"
#include "tests/e2e/harness/texts.hpp"
#include "tests/e2e/security/acl/walked_routes.hpp"
#include "tests/io/certificates.hpp"

namespace drover::agent::cluster {
namespace leaks {
namespace {

namespace fs = std::filesystem;
namespace pb = google::protobuf;
using Names = std::set<std::string>;

// Maps each secret schema field to the names of the markers that the test plants in it.
const std::map<std::string, Names> marks_of_fields{
    {"AclAuthMethodConfig.oidc_client_secret", {"client secret"}},
    {"AclChange.Expired.one_time_secret_ids", {"one-time token"}},
    {"AclToken.secret_id", {"management token", "client token"}},
    {"Authentication.node_secret", {"node secret"}},
    {"Authentication.token", {"management token", "wrong token", "workload identity"}},
    {"CsiAttachment.publish_context", {}},  // needs a running plugin; csi_volumes_test plants it
    {"CsiSnapshot.secrets", {"volume secret"}},
    {"CsiVolume.sealed_flags", {}},  // encrypted, like the next
    {"CsiVolume.sealed_secrets", {}},
    {"CsiVolume.secrets", {"volume secret"}},
    {"HostCall.payload", {"login token"}},
    {"Node.secret_id", {"node secret"}},
    {"OidcClientAssertionKey.pem_key", {"assertion key"}},
    {"OneTimeToken.one_time_secret_id", {"one-time token"}},
    {"Response.host_answer", {"workload identity", "introduction"}},
    {"RootKey.material", {"key file"}},
    {"Variable.items", {"variable"}},
    {"Vouched.fresh_secret", {"client token", "one-time token"}}};
const std::map<std::string, std::string> marks_of_keys{
    {"acl.replication_token", "replication token"},
    {"client.intro_token", "own introduction"},
    {"consul.token", "other systems token"},
    {"keyring.awskms.access_key", "other systems token"},
    {"keyring.awskms.secret_key", "other systems token"},
    {"keyring.awskms.session_token", "other systems token"},
    {"keyring.transit.token", "other systems token"},
    {"server.encrypt", "gossip key"},
    {"snapshot_schedule.s3.secret_access_key", "other systems token"},
    {"snapshot_schedule.s3.session_token", "other systems token"},
    {"telemetry.circonus_api_token", "other systems token"},
    {"vault.token", "other systems token"}};
// The replicated state stores these secrets unencrypted, so they also appear in snapshots and in a
// server's data_dir.
const Names in_the_state{"management token", "client token", "one-time token", "node secret"};

bool is_secret(const pb::FieldDescriptor& field) {
    return field.options().GetExtension(schema::secret);
}

std::string qualified_field_name(const pb::FieldDescriptor& field) {
    return field.full_name().substr(field.file()->package().size() + 1);
}

using Fields = std::set<const pb::FieldDescriptor*>;
void add_secret_fields(const pb::Descriptor& type, std::set<const pb::Descriptor*>& seen,
                       Fields& found) {
    if (!seen.insert(&type).second) return;
    for (int i = 0; i < type.field_count(); ++i) {
        const pb::FieldDescriptor& field = *type.field(i);
        if (is_secret(field)) found.insert(&field);
        if (field.message_type() != nullptr) add_secret_fields(*field.message_type(), seen, found);
    }
}

Fields secret_fields() {
    std::set<const pb::Descriptor*> seen;
    Fields found;
    add_secret_fields(*schema::Request::descriptor(), seen, found);
    add_secret_fields(*schema::Response::descriptor(), seen, found);
    return found;
}

// Collects the names of the secret fields that hold any value other than "redacted".
void add_filled_secrets(const pb::Message& message, Names& filled) {
    const pb::Reflection& reflection = *message.GetReflection();
    std::vector<const pb::FieldDescriptor*> fields;
    reflection.ListFields(message, &fields);
    for (const pb::FieldDescriptor* field : fields) {
        if (is_secret(*field)) {
            if (field->is_repeated() || reflection.GetString(message, field) != "redacted")
                filled.insert(qualified_field_name(*field));
        } else if (field->message_type() != nullptr && !field->is_repeated()) {
            add_filled_secrets(reflection.GetMessage(message, field), filled);
        } else if (field->message_type() != nullptr) {
            for (int i = 0; i < reflection.FieldSize(message, field); ++i)
                add_filled_secrets(reflection.GetRepeatedMessage(message, field, i), filled);
        }
    }
}

// Returns the secret in plain text and in base64 at each of the three byte alignments, so that it
// is also found inside a longer base64 string.
std::vector<std::string> spellings_of(const std::string& secret) {
    std::vector<std::string> all{secret};
    for (std::size_t skipped = 0; skipped < 3; ++skipped)
        all.push_back(base64_encoded(secret.substr(skipped, (secret.size() - skipped) / 3 * 3)));
    return all;
}

// Returns part of the second base64 line of a PEM EC key, which contains private key bytes.
std::string private_line_of(const std::string& pem) {
    return pem.substr(pem.find('\n', pem.find('\n') + 1) + 1, 24);
}

TEST(Secrets, every_secret_field_and_key_has_a_mark) {
    Names fields, known;
    for (const pb::FieldDescriptor* field : secret_fields())
        fields.insert(qualified_field_name(*field));
    for (const auto& one : marks_of_fields) known.insert(one.first);
    EXPECT_EQ(fields, known);
    std::size_t written = 0;  // includes messages outside requests and responses
    for (const auto& file : fs::directory_iterator{DROVER_SCHEMA_DIR}) {
        if (file.path().extension() != ".proto") continue;
        written += occurrences(content_of(file.path()), "(secret)");
    }
    EXPECT_EQ(written, known.size());
    for (const KnownKey& key : known_keys()) {
        // these keys are file paths, not secrets
        if (key.path == "plugin.docker.config.tls.key") continue;
        if (key.path == "keyring.transit.tls_client_key") continue;
        if (key.path == "client.template.use_client_consul_token") continue;  // a switch
        for (const char* ending : {"token", "secret", "password", "encrypt", "key"})
            EXPECT_TRUE(!key.path.ends_with(ending) || marks_of_keys.contains(key.path))
                << key.path;
    }
}

TEST(Secrets, the_json_form_blanks_every_secret_field) {
    const std::string mark = "a marked secret";
    for (const pb::FieldDescriptor* field : secret_fields()) {
        const std::unique_ptr<pb::Message> message{
            pb::MessageFactory::generated_factory()->GetPrototype(field->containing_type())->New()};
        const pb::Reflection& reflection = *message->GetReflection();
        if (field->message_type() == schema::SealedSecret::descriptor()) {
            dynamic_cast<schema::SealedSecret&>(
                field->is_repeated() ? *reflection.AddMessage(message.get(), field)
                                     : *reflection.MutableMessage(message.get(), field))
                .set_sealed(mark);
        } else if (field->message_type() != nullptr) {
            dynamic_cast<schema::StringPair&>(*reflection.AddMessage(message.get(), field))
                .set_value(mark);
        } else if (field->is_repeated()) {
            reflection.AddString(message.get(), field, mark);
        } else {
            reflection.SetString(message.get(), field, mark);
        }
        const std::string json = schema::print_json(schema::to_json_value(*message));
        for (const std::string& spelling : spellings_of(mark))
            EXPECT_FALSE(json.contains(spelling)) << json;
    }
}

class Leaks : public testing::Test {
protected:
    // Replaces each placeholder such as "<variable>" with the marker of that name.
    [[nodiscard]] std::string marked(std::string form) const {
        for (const auto& [name, mark] : marks) form = replaced(form, '<' + name + '>', mark);
        return form;
    }

    void start() {
        for (std::string name : {"client secret", "login token", "variable", "replication token",
                                 "own introduction", "other systems token", "volume secret"}) {
            std::string& mark = marks[name];
            std::ranges::replace(name, ' ', '-');
            mark = "marked-" + name + "-5c1d";
        }
        marks["wrong token"] = "5ec2e700-0000-4000-8000-00000000bad0";
        marks["gossip key"] = base64_encoded("a marked gossip key of 32 bytes.");
        marks["next gossip key"] = base64_encoded("the second one, which is as long");
        marks["key file"] = base64_encoded("a marked key that wraps the keys");
        const io::CredentialFiles files = authority.issue("server.global.nomad");
        marks["tls key"] = private_line_of(content_of(files.key));
        authority.write("wrapping.key", marks["key file"]);
        settings = marked(R"(
            audit { enabled = true }
            acl { replication_token = "<replication token>" }
            server { encrypt = "<gossip key>" }
            client { intro_token = "<own introduction>" }
            keyring "transit" {
              active          = false
              mount_path      = "transit"
              key_name        = "unused"
              disable_renewal = "true"
              token           = "<other systems token>"
            }
            keyring "awskms" {
              active        = false
              kms_key_id    = "unused"
              access_key    = "<other systems token>"
              secret_key    = "<other systems token>"
              session_token = "<other systems token>"
            }
            consul {
              address = "unix:///nonexistent/consul.sock"
              token   = "<other systems token>"
            }
            snapshot_schedule {
              s3 {
                bucket            = "unused"
                endpoint          = "http://127.0.0.1:0"
                access_key_id     = "id"
                secret_access_key = "<other systems token>"
                session_token     = "<other systems token>"
              }
            }
            vault { token = "<other systems token>" }
            telemetry { circonus_api_token = "<other systems token>" }
            )") + "keyring \"aead\" { key_file = \"" +
                   authority.path("wrapping.key") + "\" }\n" +
                   tls_block(files, "rpc = true\nrpc_upgrade_mode = true\n");
        authority.write("secrets.hcl", settings);
        cluster.emplace(AclCluster::Options{
            .flags = {"-log-level=TRACE", "-config=" + authority.path("secrets.hcl")}});
        marks["management token"] = cluster->management.secret;
        marks["node secret"] = content_of(node_data() / "client/secret-id").substr(0, 36);
    }

    void plant() {
        const Json running =
            cluster->run_script("web", "echo hello; exec sleep 3600",
                                R"("Identity":{"Name":"default","Env":true,"File":true},)");
        cluster->allocation = text(running, {"ID"});
        cluster->node_id = text(running, {"NodeID"});
        cluster->evaluation = text(running, {"EvalID"});
        marks["workload identity"] =
            content_of(node_data() / "alloc" / cluster->allocation / "main/secrets/nomad_token");
        writer = cluster->token_with(R"(namespace "default" {
            variables {
              path "*" { capabilities = ["write", "list"] }
            }
        })");
        marks["client token"] = writer.secret;
        marks["one-time token"] =
            text(put("/v1/acl/token/onetime", "{}"), {"OneTimeToken", "OneTimeSecretID"});
        marks["introduction"] =
            text(put("/v1/acl/identity/client-introduction-token", "{}"), {"JWT"});
        const std::string pem = content_of(authority.issue("assertion").key);
        marks["assertion key"] = private_line_of(pem);
        const std::string method =
            marked(R"({"Name":"m","Type":"OIDC","TokenLocality":"local","MaxTokenTTL":"1h",
            "Config":{"OIDCClientID":"id","OIDCClientSecret":"<client secret>",
            "VerboseLogging":true,
            "AllowedRedirectURIs":["http://localhost/"],"OIDCDiscoveryURL":")") +
            cluster->server().url() + R"(","OIDCClientAssertion":{"KeySource":"private_key",
            "KeyAlgorithm":"ES256","Audience":["a"],"PrivateKey":{"KeyID":"k","PemKey":)" +
            schema::print_json(pem) + "}}}}";
        put("/v1/acl/auth-method", method);
        put("/v1/var/some/path", R"({"Items":{"password":"<variable>"}})", {"variable"});
        put("/v1/jobs", R"({"Job":{"ID":"disks","TaskGroups":[{"Name":"g","Count":0,"Tasks":[
            {"Name":"t","Driver":"raw_exec","CSIPluginConfig":{"ID":"disks","Type":"node"}}]}]}})");
        put("/v1/volume/csi/data", R"({"Volumes":[{"ID":"data","PluginID":"disks",
            "Secrets":{"key":"<volume secret>"},"RequestedCapabilities":[
            {"AccessMode":"single-node-writer","AttachmentMode":"file-system"}]}]})");
        ask(cluster->server(), cluster->management.secret, "PUT", "/v1/volumes/snapshot",
            R"({"Snapshots":[{"SourceVolumeID":"data","Secrets":{"key":"<volume secret>"}}]})");
        put("/v1/agent/keyring/install", R"({"Key":"<next gossip key>"})");
        put("/v1/operator/keyring/rotate?full=true&algo=aes256-gcm-eddsa", "{}");
    }

    // Returns the names of the markers that appear in the output.
    [[nodiscard]] Names marks_in(const std::string& output) const {
        Names found;
        for (const auto& [name, mark] : marks) {
            for (const std::string& spelling : spellings_of(mark)) {
                if (output.contains(spelling)) found.insert(name);
            }
        }
        return found;
    }
    // Sends a request and expects exactly the markers in `given` in the response. A broken search
    // that finds nothing therefore fails too.
    io::HttpResponse ask(const Machine& agent, const std::string& token, const std::string& verb,
                         const std::string& target, const std::string& body,
                         const Names& given = {}) {
        io::HttpResponse response = send(agent, token, verb, marked(target), marked(body));
        std::string whole = response.body;
        for (const auto& header : response.headers) whole += "\n" + header.second;
        EXPECT_NE(response.status, 0U) << target << ": " << response.body;
        EXPECT_EQ(marks_in(whole), given)
            << verb << " " << target << " at " << agent.name() << ": " << whole.substr(0, 400);
        return response;
    }
    Json put(const std::string& target, const std::string& body, const Names& given = {}) {
        const auto response =
            ask(cluster->server(), cluster->management.secret, "PUT", target, body, given);
        EXPECT_EQ(response.status, 200U) << target << ": " << response.body;
        return json_of(response);
    }

    void search_reads() {
        const std::map<std::string, Names> for_owners{
            {"/v1/acl/token/self", {"management token"}},
            {"/v1/acl/token/" + cluster->management.accessor.text(), {"management token"}},
            {"/v1/var/some/path", {"variable"}},
            {"/v1/agent/keyring/list", {"gossip key", "next gossip key"}}};
        std::vector<std::string> targets = targets_of_get_routes(*cluster);
        std::erase(targets, "/v1/operator/snapshot");
        std::erase(targets, "/v1/event/stream?topic=Job");
        for (const char* path : {"main/secrets/nomad_token", "../../client/secret-id"})
            targets.push_back("/v1/client/fs/cat/" + cluster->allocation + "?path=" + path);
        targets.insert(
            targets.end(),
            {"/v1/job/web/versions?diffs=true", "/v1/nodes?resources=true&os=true",
             "/v1/allocations?resources=true&task_states=true", "/v1/acl/token/<client token>"});
        for (std::string target : targets) {
            const Names given = for_owners.contains(target) ? for_owners.at(target) : Names{};
            if (target.ends_with("follow=true")) target.replace(target.size() - 4, 4, "false");
            if (target.starts_with("/v1/client/fs/stream/")) target += "&follow=false";
            ask(cluster->server(), marks["management token"], "GET", target, "", given);
            ask(cluster->node(), marks["management token"], "GET", target, "",
                target == "/v1/agent/keyring/list" ? Names{} : given);
            for (const char* caller : {"wrong token", "workload identity"})
                ask(cluster->node(), marks[caller], "GET", target, "");
        }
        // Filters must not match secret fields, or a caller could guess a secret one character at a
        // time.
        for (const std::string list : {"/v1/nodes", "/v1/acl/tokens"}) {
            const auto found =
                ask(cluster->server(), marks["management token"], "GET",
                    list + "?filter=" + percent_encoded(R"(SecretID matches "-")"), "");
            EXPECT_TRUE(items(json_of(found)).empty()) << found.body;
        }
    }

    // Reads the event stream from the beginning up to the event of a newly registered job.
    void search_events() {
        put("/v1/jobs", R"({"Job":{"ID":"the-last-event","TaskGroups":[{"Name":"g","Count":0,
            "Tasks":[{"Name":"t","Driver":"raw_exec","Config":{"command":"true"}}]}]}})");
        std::string events;
        const auto client = cluster->node().connect(cluster->management.secret);
        (void)client->stream("GET", "/v1/event/stream?index=1&namespace=*", "",
                             [&](std::string_view chunk) {
                                 events += chunk;
                                 return !events.contains("the-last-event");
                             });
        for (const char* topic : {"ACLToken", "ACLAuthMethod", "Node", "Allocation"})
            EXPECT_TRUE(events.contains(R"("Topic":")" + std::string{topic} + '"'));
        EXPECT_EQ(marks_in(events), Names{});
    }

    void search_requests_at_the_rpc_port() {
        const std::map<std::string, std::string> arguments{
            {"node", Uuid::from_text(cluster->node_id)->raw()},
            {"node_allocations", Uuid::from_text(cluster->node_id)->raw()},
            {"allocation", Uuid::from_text(cluster->allocation)->raw()},
            {"acl_token", writer.accessor.raw()},
            {"node_pool_nodes", "default"},
            {"auth_method", "m"},
            {"variable", "some/path"}};
        std::map<std::string, Names> filled;
        const auto& kinds = *schema::Query::descriptor()->FindOneofByName("kind");
        for (int i = 0; i < kinds.field_count(); ++i) {
            const pb::FieldDescriptor* const kind = kinds.field(i);
            schema::Request request;
            request.mutable_authentication()->set_token(marks["management token"]);
            schema::Query* const query = request.mutable_query();
            const auto known = arguments.find(kind->name());
            if (kind->message_type() != nullptr) {
                query->GetReflection()->MutableMessage(query, kind);
            } else {
                query->GetReflection()->SetString(query, kind,
                                                  known == arguments.end() ? "web" : known->second);
            }
            Names found;
            add_filled_secrets(cluster->call(request), found);
            if (!found.empty()) filled[kind->name()] = found;
        }
        EXPECT_EQ(filled, (std::map<std::string, Names>{{"acl_token", {"AclToken.secret_id"}},
                                                        {"own_acl_token", {"AclToken.secret_id"}},
                                                        {"variable", {"Variable.items"}}}));
    }

    // Older Nomad CLIs send tokens inside the job and next to it in the request body.
    void search_plans_and_diffs() {
        const std::string job = R"({"Diff":true,"SecretID":"<management token>","Job":{"ID":"old",
            "VaultToken":"<other systems token>","ConsulToken":"<other systems token>",
            "TaskGroups":[{"Name":"g","Count":0,"Tasks":[{"Name":"t","Driver":"raw_exec",
            "Config":{"command":"/bin/true"}}]}]}})";
        for (const char* target :
             {"/v1/validate/job", "/v1/job/old/plan", "/v1/jobs", "/v1/job/old/plan"})
            put(target, job);
        Json changed = cluster->get("/v1/job/web");
        changed.set("Priority", 51);
        Json plan = Json::Object{{"Job", changed}, {"Diff", true}};
        EXPECT_EQ(text(put("/v1/job/web/plan", schema::print_json(plan)), {"Diff", "Type"}),
                  "Edited");
        put("/v1/jobs", schema::print_json(plan));
        ask(cluster->server(), marks["management token"], "GET", "/v1/job/old", "");
        put("/v1/search", R"({"Prefix":"","Context":"all"})");
    }

    void search_errors() {
        const std::vector<std::pair<std::string, std::string>> mistakes{
            {"/v1/var/a%20b", R"({"Items":{"k":"<variable>"}})"},
            {"/v1/var/a", R"({"Items":{"k":["<variable>"]}})"},
            {"/v1/var/a", R"({"Items":"<variable>"})"},
            {"/v1/var/a", R"({"Items":{"k":<variable>}})"},
            {"/v1/var/a?namespace=none", R"({"Items":{"k":"<variable>"}})"},
            {"/v1/acl/bootstrap", R"({"BootstrapSecret":"<wrong token>"})"},
            {"/v1/acl/bootstrap", R"({"BootstrapSecret":"<login token>"})"},
            {"/v1/acl/token", R"({"Type":"none","SecretID":"<wrong token>"})"},
            {"/v1/acl/token/onetime/exchange", R"({"OneTimeSecretID":"<wrong token>"})"},
            {"/v1/acl/auth-method",
             R"({"Name":"n","Config":{"OIDCClientSecret":"<client secret>"}})"},
            {"/v1/acl/auth-method",
             R"({"Name":"n","Config":{"OIDCClientSecret":["<client secret>"]}})"},
            {"/v1/acl/auth-method", R"({"Name":"n","Config":"<client secret>"})"},
            {"/v1/acl/auth-method", R"({"Name":"n","Config":{"OIDCClientAssertion":
                                       {"PrivateKey":{"PemKey":"<assertion key>"}}}})"},
            {"/v1/acl/login", R"({"AuthMethodName":"m","LoginToken":"<login token>"})"},
            {"/v1/acl/oidc/auth-url", R"({"AuthMethodName":"m","ClientNonce":"<login token>",
                                         "RedirectURI":"http://localhost/"})"},
            {"/v1/acl/oidc/complete-auth", R"({"AuthMethodName":"m","ClientNonce":"<login token>",
                "State":"s","Code":"<login token>","RedirectURI":"http://localhost/"})"},
            {"/v1/agent/keyring/remove", R"({"Key":"<gossip key>"})"},
            {"/v1/agent/keyring/use", R"({"Key":"<key file>"})"},
            {"/v1/agent/keyring/install", R"({"Key":"<login token>"})"}};
        for (const auto& [target, body] : mistakes) {
            for (const Machine* agent : {&cluster->server(), &cluster->node()})
                EXPECT_GE(ask(*agent, marks["management token"], "PUT", target, body).status, 400U)
                    << body;
        }
        // A lost race tells the stored variable only to a caller who may read it.
        EXPECT_EQ(ask(cluster->server(), writer.secret, "PUT", "/v1/var/some/path?cas=0",
                      R"({"Items":{"k":"v"}})")
                      .status,
                  409U);
    }

    std::string type(const std::vector<std::string>& words, bool asks_agent = true) {
        std::string output;
        std::vector<std::string> all = words;
        if (asks_agent) all.push_back("-token=" + marks["management token"]);
        const Machine& server = cluster->server();
        EXPECT_EQ(asks_agent ? server.command(all, output) : server.offline(all, output), 0)
            << output;
        EXPECT_EQ(marks_in(output), Names{}) << testing::PrintToString(words);
        return output;
    }

    void search_commands() {
        const std::string snapshot = authority.path("snapshot");
        for (const std::vector<std::string>& words : std::vector<std::vector<std::string>>{
                 {"job", "inspect", "web"},
                 {"job", "history", "-p", "-full", "web"},
                 {"alloc", "status", "-verbose", cluster->allocation},
                 {"alloc", "status", "-json", cluster->allocation},
                 {"node", "status", "-verbose", cluster->node_id},
                 {"node", "status", "-json", cluster->node_id},
                 {"server", "members", "-verbose"},
                 {"var", "list"},
                 {"acl", "token", "list", "-json"},
                 {"acl", "auth-method", "info", "m"},
                 {"operator", "root", "keyring", "list", "-verbose"},
                 {"operator", "snapshot", "save", snapshot}})
            type(words);
        type({"operator", "snapshot", "inspect", snapshot}, false);
        expect_only_state_in(content_of(snapshot), "the snapshot");
    }

    // A configuration error message quotes the faulty line, which could expose a secret.
    void reload_with_mistakes() {
        std::size_t reloads = 0;
        for (const char* mistake :
             {R"(server { encyrpt = "<gossip key>" })", R"(server { encrypt = "<gossip key> })",
              R"(acl { replication_token = "" <replication token> })",
              R"({"vault":{"token":"<other systems token>",}})"}) {
            authority.write("secrets.hcl", marked(mistake));
            cluster->server().ask_to_reload();
            ++reloads;
            EXPECT_TRUE(eventually([&] {
                return occurrences(cluster->server().logged(), "would not start") == reloads;
            })) << mistake;
        }
    }

    void expect_only_state_in(const std::string& bytes, const std::string& where) const {
        for (const std::string& name : marks_in(bytes))
            EXPECT_TRUE(in_the_state.contains(name)) << name << " is in " << where;
    }

    void search_files() {
        for (Machine* agent : {&cluster->node(), &cluster->server()}) {
            ASSERT_EQ(agent->stop(), 0);
            for (const fs::path& log :
                 {agent->log(), agent->directory() / "data/audit/audit.log"}) {
                const std::string lines = content_of(log);
                EXPECT_FALSE(lines.empty()) << log;
                EXPECT_EQ(marks_in(lines), Names{}) << log;
            }
        }
        const fs::path data = cluster->server().directory() / "data";
        EXPECT_TRUE(type({"operator", "raft", "logs", data}, false).contains("some/path"));
        type({"operator", "fsck", data}, false);
        std::string stored;
        for (const auto& file : fs::recursive_directory_iterator{data}) {
            if (file.is_regular_file() && file.path().filename() != "serf.keyring")
                stored += content_of(file.path());
        }
        EXPECT_TRUE(stored.contains("some/path"));
        expect_only_state_in(stored, "the server's data_dir");
    }

    [[nodiscard]] fs::path node_data() { return cluster->node().directory() / "data"; }

    const io::TestAuthority authority;  // the test writes its other files to this CA's directory
    std::map<std::string, std::string> marks;
    std::string settings;
    std::optional<AclCluster> cluster;
    Token writer;
};

TEST_F(Leaks, no_output_holds_a_secret_unless_it_is_for_its_owner) {
    start();
    plant();
    for (const auto& [field, names] : marks_of_fields) {
        for (const std::string& name : names) ASSERT_GE(marks[name].size(), 16U) << field;
    }
    for (const auto& [key, name] : marks_of_keys)
        ASSERT_TRUE(marks_in(settings).contains(name)) << key;
    search_plans_and_diffs();
    search_reads();
    search_events();
    search_requests_at_the_rpc_port();
    search_errors();
    search_commands();
    reload_with_mistakes();
    search_files();
}

}  // namespace
}  // namespace leaks
}  // namespace drover::agent::cluster
