#include "agent/server/membership/gossip_rotation.hpp"

#include <algorithm>
#include <future>
#include <utility>

#include "agent/config/security.hpp"
#include "engine/schema/json_text.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent {
namespace key_orders {
namespace {

using Json = schema::JsonValue;
using Verb = KeyringOrder::Verb;
using Answers = std::vector<Result<GossipKeyring::Contents>>;  // in the order of the servers

constexpr std::string_view request_purpose = "keyring request";
// Between servers, in the order of Verb.
constexpr const char* verbs[]{"list", "install", "use", "remove"};

// An answer fits only the request that it was given to.
std::string answer_purpose(const std::string& request) { return "keyring answer " + request; }

std::string field(const Json& json, std::string_view name) {
    const Json* const found = json.find(name);
    return found != nullptr && found->text() != nullptr ? *found->text() : std::string{};
}

Json carry_out(GossipKeyring& keyring, const Json& request) {
    const auto verb = std::ranges::find(verbs, field(request, "Verb"));
    if (verb == std::end(verbs)) return Json::Object{{"Error", "it does not know the request"}};
    const KeyringOrder order{static_cast<Verb>(verb - std::begin(verbs)), field(request, "Key")};
    if (order.verb != Verb::list) {
        const auto changed = keyring.change(order, field(request, "Challenge"));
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
        return fail(Errc::internal, field(*json, "Error"));
    GossipKeyring::Contents contents{{}, field(*json, "Challenge")};
    for (const Json& key : *keys->array())
        contents.keys.push_back(key.text() == nullptr ? "" : *key.text());
    return contents;
}

// `before` holds the challenges; it is empty for a list.
Answers ask_all(GossipKeyring& keyring, const KeyringOrder& order, const Answers& before,
                const std::vector<KeyringHolder>& servers, const AskKeyring& ask) {
    std::vector<std::pair<std::string, std::future<io::RequestOutcome>>> asked;
    for (std::size_t i = 0; i < servers.size(); ++i) {
        const Json request =
            Json::Object{{"Verb", verbs[static_cast<std::size_t>(order.verb)]},
                         {"Key", order.key},
                         {"Challenge", before.empty() ? "" : before[i]->challenge}};
        const std::string sealed = keyring.seal(schema::print_json(request), request_purpose);
        const auto heard = std::make_shared<std::promise<io::RequestOutcome>>();
        asked.emplace_back(sealed, heard->get_future());
        if (servers[i].address.empty()) {
            heard->set_value(answer_keyring_request(keyring, sealed).value_or(""));
        } else {
            ask(servers[i].address, sealed,
                [heard](io::RequestOutcome outcome) { heard->set_value(std::move(outcome)); });
        }
    }
    Answers answers;
    for (auto& [sealed, outcome] : asked)
        answers.push_back(read_answer(keyring, sealed, outcome.get()));
    return answers;
}

// Why the order must not be carried out on this server; empty where it may.
std::string objection(const KeyringOrder& order, const Result<GossipKeyring::Contents>& has) {
    if (!has) {
        return "did not answer (" + has.error().message +
               "): start it with the keyring of another server, or remove it with `drover server "
               "force-leave`";
    }
    if (order.verb == Verb::use && std::ranges::count(has->keys, order.key) == 0)
        return "does not have the key: install it first";
    if (order.verb == Verb::remove && has->keys.front() == order.key)
        return "encrypts with this key: make another one the primary key first";
    return {};
}

KeyringReport tally(const std::vector<KeyringHolder>& servers, const Answers& answers) {
    KeyringReport report{.servers = static_cast<std::uint32_t>(servers.size())};
    for (std::size_t i = 0; i < servers.size(); ++i) {
        if (!answers[i]) {
            report.troubles[servers[i].name] = answers[i].error().message;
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

Result<KeyringReport> order_keyrings(GossipKeyring& keyring, KeyringOrder order,
                                     const std::vector<KeyringHolder>& servers,
                                     const AskKeyring& ask) {
    if (order.verb != KeyringOrder::Verb::list) {
        const auto key = parse_gossip_key(order.key);
        if (!key) return tl::unexpected{key.error()};
        order.key = schema::base64(*key);  // as the servers spell it
    }
    const key_orders::Answers before = key_orders::ask_all(keyring, {}, {}, servers, ask);
    if (order.verb == KeyringOrder::Verb::list) return key_orders::tally(servers, before);
    for (std::size_t i = 0; i < servers.size(); ++i) {
        const std::string why = key_orders::objection(order, before[i]);
        if (!why.empty())
            return fail(Errc::conflict, "no keyring was changed: " + servers[i].name + " " + why);
    }
    const KeyringReport after =
        key_orders::tally(servers, key_orders::ask_all(keyring, order, before, servers, ask));
    if (after.troubles.empty()) return KeyringReport{.servers = after.servers};
    std::string failures;
    for (const auto& [name, trouble] : after.troubles) failures += name + ": " + trouble + "; ";
    return fail(Errc::unknown_outcome,
                "not every server confirmed the change (" + failures +
                    "the others have made it). It is safe to repeat the command");
}

}  // namespace drover::agent
