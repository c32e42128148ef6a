#include "agent/server/membership/gossip_rotation.hpp"

#include <algorithm>
#include <future>
#include <utility>

#include "agent/config/security.hpp"
#include "engine/base/base64.hpp"
#include "engine/schema/json/json_members.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent {
namespace key_orders {
namespace {

using Json = schema::JsonValue;
using Verb = GossipKeyRequest::Verb;
using Answers = std::vector<Result<GossipKeyring::Contents>>;  // one per server, in order

constexpr std::string_view request_purpose = "keyring request";
// The names of the verbs on the wire, in the order of Verb.
constexpr const char* verbs[]{"list", "install", "use", "remove"};

// Binds a response to its request, so that it cannot be replayed for another request.
std::string answer_purpose(const std::string& request) { return "keyring answer " + request; }

Json carry_out(GossipKeyring& keyring, const Json& request) {
    const auto verb = std::ranges::find(verbs, text_member(request, "Verb"));
    if (verb == std::end(verbs)) return Json::Object{{"Error", "it does not support the request"}};
    const GossipKeyRequest key_request{static_cast<Verb>(verb - std::begin(verbs)),
                                       text_member(request, "Key")};
    if (key_request.verb != Verb::list) {
        const auto changed = keyring.change(key_request, text_member(request, "Challenge"));
        if (!changed) return Json::Object{{"Error", changed.error().message}};
    }
    const GossipKeyring::Contents contents = keyring.contents();
    return Json::Object{{"Keys", Json::Array(contents.keys.begin(), contents.keys.end())},
                        {"Challenge", contents.challenge}};
}

Result<GossipKeyring::Contents> read_answer(const GossipKeyring& keyring,
                                            const std::string& request,
                                            const io::RequestOutcome& outcome) {
    if (!outcome) return fail(Errc::internal, outcome.error().reason);
    const auto json =
        schema::parse_json(keyring.unseal(*outcome, answer_purpose(request)).value_or(""));
    if (!json) return fail(Errc::internal, "it encrypts with a key that this server lacks");
    const Json* const keys = json->find("Keys");
    if (keys == nullptr || keys->array() == nullptr || keys->array()->empty())
        return fail(Errc::internal, text_member(*json, "Error"));
    GossipKeyring::Contents contents{{}, text_member(*json, "Challenge")};
    for (const Json& key : *keys->array())
        contents.keys.push_back(key.text() == nullptr ? "" : *key.text());
    return contents;
}

// `before` holds each server's challenge. It is empty for a list request.
Answers ask_all(GossipKeyring& keyring, const GossipKeyRequest& key_request, const Answers& before,
                const std::vector<KeyringServer>& servers, const AskKeyring& ask) {
    std::vector<std::pair<std::string, std::future<io::RequestOutcome>>> pending;
    for (std::size_t i = 0; i < servers.size(); ++i) {
        const Json request =
            Json::Object{{"Verb", verbs[static_cast<std::size_t>(key_request.verb)]},
                         {"Key", key_request.key},
                         {"Challenge", before.empty() ? "" : before[i]->challenge}};
        const std::string sealed = keyring.seal(schema::print_json(request), request_purpose);
        const auto promise = std::make_shared<std::promise<io::RequestOutcome>>();
        pending.emplace_back(sealed, promise->get_future());
        if (servers[i].address.empty()) {
            promise->set_value(answer_keyring_request(keyring, sealed).value_or(""));
        } else {
            ask(servers[i].address, sealed,
                [promise](io::RequestOutcome outcome) { promise->set_value(std::move(outcome)); });
        }
    }
    Answers answers;
    for (auto& [sealed, outcome] : pending)
        answers.push_back(read_answer(keyring, sealed, outcome.get()));
    return answers;
}

// Returns why the change must not be applied on this server, or "" if it is safe.
std::string objection(const GossipKeyRequest& key_request,
                      const Result<GossipKeyring::Contents>& has) {
    if (!has) {
        return "did not answer (" + has.error().message +
               "): start it with the keyring of another server, or remove it with `drover server "
               "force-leave`";
    }
    if (key_request.verb == Verb::use && std::ranges::count(has->keys, key_request.key) == 0)
        return "does not have the key: install it first";
    if (key_request.verb == Verb::remove && has->keys.front() == key_request.key)
        return "encrypts with this key: make another one the primary key first";
    return {};
}

GossipKeyReport tally(const std::vector<KeyringServer>& servers, const Answers& answers) {
    GossipKeyReport report{.servers = static_cast<std::uint32_t>(servers.size())};
    for (std::size_t i = 0; i < servers.size(); ++i) {
        if (!answers[i]) {
            report.errors[servers[i].name] = answers[i].error().message;
            continue;
        }
        ++report.primary_keys[answers[i]->keys.front()];
        for (const auto& key : answers[i]->keys) ++report.keys[key];
    }
    return report;
}

}  // namespace
}  // namespace key_orders

std::optional<std::string> answer_keyring_request(GossipKeyring& keyring,
                                                  const std::string& sealed) {
    const auto request =
        schema::parse_json(keyring.unseal(sealed, key_orders::request_purpose).value_or(""));
    if (!request) return std::nullopt;
    const std::string answer = schema::print_json(key_orders::carry_out(keyring, *request));
    return keyring.seal(answer, key_orders::answer_purpose(sealed));
}

Result<GossipKeyReport> apply_to_all_keyrings(GossipKeyring& keyring, GossipKeyRequest key_request,
                                              const std::vector<KeyringServer>& servers,
                                              const AskKeyring& ask) {
    if (key_request.verb != GossipKeyRequest::Verb::list) {
        const auto key = parse_gossip_key(key_request.key);
        if (!key) return tl::unexpected{key.error()};
        key_request.key = base64_encoded(*key);  // the servers compare the canonical encoding
    }
    const key_orders::Answers before = key_orders::ask_all(keyring, {}, {}, servers, ask);
    if (key_request.verb == GossipKeyRequest::Verb::list) return key_orders::tally(servers, before);
    for (std::size_t i = 0; i < servers.size(); ++i) {
        const std::string why = key_orders::objection(key_request, before[i]);
        if (!why.empty())
            return fail(Errc::conflict, "no keyring was changed: " + servers[i].name + " " + why);
    }
    const GossipKeyReport after =
        key_orders::tally(servers, key_orders::ask_all(keyring, key_request, before, servers, ask));
    if (after.errors.empty()) return GossipKeyReport{.servers = after.servers};
    std::string failures;
    for (const auto& [name, error] : after.errors) failures += name + ": " + error + "; ";
    return fail(Errc::unknown_outcome,
                "not every server confirmed the change (" + failures +
                    "the others have made it). It is safe to repeat the command");
}

}  // namespace drover::agent
