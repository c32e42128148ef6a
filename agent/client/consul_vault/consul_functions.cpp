#include "agent/client/consul_vault/consul_functions.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "agent/client/consul_vault/consul_query.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/percent_encoding.hpp"

namespace drover::agent::external {
namespace {

using go_template::Arguments;
// Converts Consul's response, which is null for a 404, to the value that templates see. A result of
// nullopt makes the template wait.
using Shape = std::function<std::optional<Json>(const Json& answer)>;

constexpr Duration unindexed_pause = std::chrono::seconds{15};

struct ConsulRead {
    std::string name;  // distinguishes different conversions of the same path
    std::string path;
    ConsulQuery query;
    Shape shape;
    bool is_list{true};  // false if the response is a JSON object
};

Json map_in(const Json& object, const char* name) {
    return go_template::sorted(members_of(member(object, name)));
}

// Returns a map in which a missing key reads as an empty string.
Json strings_in(const Json& object, const char* name) {
    return go_template::string_map(map_in(object, name));
}

Json sorted_by(Json::Array items, const char* first, const char* second) {
    std::ranges::stable_sort(items, {}, [&](const Json& one) {
        return std::pair{text_in(one, first), text_in(one, second)};
    });
    return items;
}

std::string value_of_pair(const Json& pair) {
    return base64_decoded(text_in(pair, "Value")).value_or("");
}

Json pairs_below(const Json& answer, const std::string& prefix, bool is_deep) {
    Json::Array pairs;
    for (const Json& pair : items_of(answer)) {
        const std::string path = text_in(pair, "Key");
        const std::size_t begin = path.find_first_not_of('/', prefix.size());
        if (begin == std::string::npos || path.ends_with('/')) continue;
        if (!is_deep && path.find('/', begin) != std::string::npos) continue;
        Json made = Json::Object{
            {"Path", path}, {"Key", path.substr(begin)}, {"Value", value_of_pair(pair)}};
        for (const char* const name : {"CreateIndex", "ModifyIndex", "LockIndex", "Flags"})
            made.set(name, number_in(pair, name));
        made.set("Session", text_in(pair, "Session"));
        pairs.push_back(std::move(made));
    }
    return pairs;
}

std::string worst_status(const Json& checks) {
    constexpr std::array<std::string_view, 4> order{"passing", "warning", "critical",
                                                    "maintenance"};
    std::size_t worst = 0;
    for (const Json& check : items_of(checks)) {
        const std::string id = text_in(check, "CheckID");
        if (id == "_node_maintenance" || id.starts_with("_service_maintenance:"))
            return "maintenance";
        const auto rank = std::ranges::find(order, text_in(check, "Status")) - order.begin();
        worst = std::max(worst, std::min<std::size_t>(static_cast<std::size_t>(rank), 2));
    }
    return std::string{order.at(worst)};
}

Json healthy_instances(const Json& answer, const ConsulQuery& query) {
    Json::Array instances;
    for (const Json& entry : items_of(answer)) {
        const std::string status = worst_status(member(entry, "Checks"));
        if (std::ranges::count(query.statuses, status) == 0 &&
            std::ranges::count(query.statuses, "any") == 0)
            continue;
        const Json& node = member(entry, "Node");
        const Json& service = member(entry, "Service");
        const std::string address = text_in(service, "Address");
        instances.emplace_back(
            Json::Object{{"Node", text_in(node, "Node")},
                         {"NodeID", text_in(node, "ID")},
                         {"NodeAddress", text_in(node, "Address")},
                         {"NodeTaggedAddresses", strings_in(node, "TaggedAddresses")},
                         {"NodeMeta", strings_in(node, "Meta")},
                         {"ServiceMeta", strings_in(service, "Meta")},
                         {"Address", address.empty() ? text_in(node, "Address") : address},
                         {"ServiceTaggedAddresses", map_in(service, "TaggedAddresses")},
                         {"ID", text_in(service, "ID")},
                         {"Name", text_in(service, "Service")},
                         {"Tags", sorted_texts(member(service, "Tags"))},
                         {"Checks", items_of(member(entry, "Checks"))},
                         {"Status", status},
                         {"Port", number_in(service, "Port")},
                         {"Weights", map_in(service, "Weights")}});
    }
    const auto is_near = [](const auto& one) { return one.first == "near"; };
    if (std::ranges::any_of(query.parameters, is_near)) return instances;
    return sorted_by(std::move(instances), "Node", "ID");
}

Json catalog_services(const Json& answer) {
    Json::Array all;
    for (const auto& [name, tags] : members_of(answer))
        all.emplace_back(Json::Object{{"Name", name}, {"Tags", sorted_texts(tags)}});
    return sorted_by(std::move(all), "Name", "Name");
}

Json catalog_node(const Json& node) {
    return Json::Object{{"ID", text_in(node, "ID")},
                        {"Node", text_in(node, "Node")},
                        {"Address", text_in(node, "Address")},
                        {"Datacenter", text_in(node, "Datacenter")},
                        {"TaggedAddresses", strings_in(node, "TaggedAddresses")},
                        {"Meta", strings_in(node, "Meta")}};
}

Json node_with_services(const Json& answer) {
    Json::Array services;
    for (const auto& [id, service] : members_of(member(answer, "Services"))) {
        services.emplace_back(
            Json::Object{{"ID", id},
                         {"Service", text_in(service, "Service")},
                         {"Tags", sorted_texts(member(service, "Tags"))},
                         {"Meta", strings_in(service, "Meta")},
                         {"Port", number_in(service, "Port")},
                         {"Address", text_in(service, "Address")},
                         {"EnableTagOverride", truth_in(service, "EnableTagOverride")}});
    }
    return Json::Object{{"Node", answer.is_null() ? Json{} : catalog_node(member(answer, "Node"))},
                        {"Services", sorted_by(std::move(services), "Service", "ID")}};
}

Result<lookups::Fetched> fetched_of(const ConsulRead& read, const Answer& answer) {
    constexpr int no_such_key = 404;
    const bool is_missing = answer.status == no_such_key && read.path.starts_with("/v1/kv/");
    if (!answer.ok() && !is_missing) return answer.failure();
    const Json& json = answer.json;
    if (!is_missing && !json.is_null() && (read.is_list ? !json.array() : !json.object()))
        return fail(Errc::corrupt, std::string{"Consul's answer is "} + json.kind());
    lookups::Fetched fetched{read.shape(is_missing ? Json{} : json), answer.index};
    if (answer.index == 0) fetched.again_after = unindexed_pause;
    return fetched;
}

bool is_too_stale(const Answer& answer, Duration max_stale) {
    return max_stale > Duration{} &&
           std::cmp_greater(answer.last_contact_ms, max_stale / std::chrono::milliseconds{1});
}

// Call this only on the HTTP loop's strand.
void send_until_cancelled(const ConsulAccess& access, const Call& call,
                          const std::stop_token& cancelled, const OnAnswer& then) {
    // The response callback owns the stop callback, so both end with the request.
    const auto on_cancel = std::make_shared<std::optional<std::stop_callback<io::Strand::Task>>>();
    const io::HttpLoop::Ticket ticket =
        send_call(*access.loop, access.cluster->endpoint, call,
                  [then, on_cancel](const Answer& answer) { then(answer); });
    on_cancel->emplace(cancelled, [access, ticket] {
        access.post([loop = access.loop, ticket] { loop->cancel(ticket); });
    });
}

lookups::Lookup lookup_in_consul(const ConsulAccess& access, const ConsulRead& read) {
    Call call{"GET", read.path, access.token,
              read.query.space.empty() ? access.space : read.query.space};
    const auto add = [](Call& to, const std::string& name, const std::string& value) {
        to.target += (!to.target.contains('?') ? '?' : '&') + name + '=' + value;
    };
    for (const auto& [name, value] : read.query.parameters) add(call, name, percent_encoded(value));
    const auto fetch = [=](std::uint64_t after, const std::stop_token& cancelled,
                           lookups::OnFetched done) {
        Call request = call;
        if (after != 0) {
            request.wait = std::max<Duration>(access.wait, std::chrono::seconds{1});
            add(request, "index", std::to_string(after));
            add(request, "wait",
                std::to_string(request.wait / std::chrono::milliseconds{1}) + "ms");
        }
        Call stale = request;
        if (access.max_stale > Duration{}) add(stale, "stale", "");
        const auto finish = [read, done = std::move(done)](const Answer& answer) {
            done(fetched_of(read, answer));
        };
        access.post([=] {
            send_until_cancelled(access, stale, cancelled, [=](const Answer& answer) {
                if (!is_too_stale(answer, access.max_stale)) return finish(answer);
                // The retry omits `stale` and the index, so the leader answers it immediately.
                send_until_cancelled(access, call, cancelled, finish);
            });
        });
    };
    return {schema::print_json(Json::Array{"consul", access.cluster->name, call.token, call.space,
                                           call.target, read.name}),
            read.name, access.retry, fetch, false};
}

// Returns null if the lookup has no value yet.
using AskConsul = std::function<Json(const ConsulRead&)>;

std::string first_text(const Arguments& arguments) {
    return arguments.empty() ? "" : go_template::text_in(arguments[0]);
}

ConsulQuery query_of(const std::string& text, bool has_suffixes) {
    auto query = parse_consul_query(text, has_suffixes);
    if (!query) go_template::refuse(query.error().message);
    query->subject.erase(0, query->subject.find_first_not_of('/'));
    return std::move(*query);
}

void add_key_functions(const AskConsul& ask, go_template::Functions& all) {
    const auto key = [ask](const Arguments& arguments, bool blocks) {
        const std::string text = first_text(arguments);
        const ConsulQuery query = query_of(text, false);
        if (query.subject.empty()) return Json{};
        return ask({(blocks ? "kv.block(" : "kv.get(") + text + ')',
                    "/v1/kv/" + percent_encoded(query.subject, "/"), query,
                    [blocks](const Json& answer) -> std::optional<Json> {
                        if (!items_of(answer).empty()) return value_of_pair(items_of(answer)[0]);
                        return blocks ? std::nullopt : std::optional{Json{}};
                    }});
    };
    all["key"] = {1, 1, [key](const Arguments& arguments) {
                      const Json value = key(arguments, true);
                      return value.is_null() ? Json{""} : value;
                  }};
    all["keyExists"] = {
        1, 1, [key](const Arguments& arguments) { return Json{!key(arguments, false).is_null()}; }};
    all["keyOrDefault"] = {2, 2, [key](const Arguments& arguments) {
                               const Json value = key(arguments, false);
                               return value.is_null() || value == Json{""} ? arguments[1] : value;
                           }};
    for (const std::string name : {"ls", "safeLs", "tree", "safeTree"}) {
        const bool is_deep = name.ends_with("ree");
        const bool is_safe = name.starts_with("safe");
        const auto list = [=](const Arguments& arguments) {
            const std::string text = first_text(arguments);
            const ConsulQuery query = query_of(text, false);
            const Shape shape = [=](const Json& answer) -> std::optional<Json> {
                Json pairs = pairs_below(answer, query.subject, is_deep);
                if (is_safe && items_of(pairs).empty()) return std::nullopt;
                return pairs;
            };
            if (text.empty()) return Json{Json::Array{}};
            return Json{items_of(ask(
                {"kv." + name + '(' + text + ')',
                 "/v1/kv/" + percent_encoded(query.subject, "/") + "?recurse=", query, shape}))};
        };
        all[name] = {1, 1, list};
    }
}

Json ask_for_service(const AskConsul& ask, const Arguments& arguments) {
    std::string text = first_text(arguments);
    if (text.empty()) return Json::Array{};
    for (std::size_t i = 1; i < arguments.size(); ++i)
        text += (i == 1 ? '|' : ',') + go_template::text_in(arguments[i]);
    ConsulQuery query = query_of(text, true);
    if (const std::size_t dot = query.subject.rfind('.'); dot != std::string::npos) {
        query.parameters.emplace_back("tag", query.subject.substr(0, dot));
        query.subject.erase(0, dot + 1);
    }
    if (query.subject.empty()) go_template::refuse("the name of the service is missing");
    if (query.statuses.empty()) query.statuses = {"passing"};
    if (query.statuses.size() == 1 && query.statuses[0] == "passing")
        query.parameters.emplace_back("passing", "1");
    return items_of(
        ask({"health.service(" + text + ')', "/v1/health/service/" + percent_encoded(query.subject),
             query, [query](const Json& answer) { return healthy_instances(answer, query); }}));
}

Json ask_for_node(const AskConsul& ask, const Arguments& arguments) {
    ConsulQuery query = query_of(first_text(arguments), false);
    if (query.subject.empty()) {
        const Json own =
            ask({"agent.self",
                 "/v1/agent/self",
                 {},
                 [](const Json& self) { return Json{text_in(member(self, "Config"), "NodeName")}; },
                 false});
        if (own.text() == nullptr) return {};
        query.subject = *own.text();
    }
    return ask({"catalog.node(" + query.subject + ')',
                "/v1/catalog/node/" + percent_encoded(query.subject), query, node_with_services,
                false});
}

Json ask_for_nodes(const AskConsul& ask, const Arguments& arguments) {
    const std::string text = first_text(arguments);
    const Shape shape = [is_near = text.contains('~')](const Json& answer) {
        Json::Array nodes;
        for (const Json& node : items_of(answer)) nodes.push_back(catalog_node(node));
        return is_near ? Json{std::move(nodes)} : sorted_by(std::move(nodes), "Node", "Address");
    };
    return items_of(
        ask({"catalog.nodes(" + text + ')', "/v1/catalog/nodes", query_of(text, true), shape}));
}

}  // namespace

void add_consul_functions(const ConsulAccess& access, go_template::Functions& all,
                          lookups::LookupResolver& resolver) {
    const AskConsul ask = [access, &resolver](const ConsulRead& read) {
        const Json* const value = resolver.ask(lookup_in_consul(access, read));
        return value == nullptr ? Json{} : *value;
    };
    add_key_functions(ask, all);
    all["service"] = {0, go_template::Function::any,
                      [ask](const Arguments& given) { return ask_for_service(ask, given); }};
    all["node"] = {0, 1, [ask](const Arguments& given) { return ask_for_node(ask, given); }};
    all["nodes"] = {0, 1, [ask](const Arguments& given) { return ask_for_nodes(ask, given); }};
    all["services"] = {
        0, 1, [ask](const Arguments& given) {
            const std::string text = first_text(given);
            return Json{items_of(ask({"catalog.services(" + text + ')', "/v1/catalog/services",
                                      query_of(text, false), catalog_services, false}))};
        }};
    all["datacenters"] = {
        0, 1, [ask](const Arguments& given) {
            if (!given.empty() && given[0] != Json{false})
                go_template::refuse("datacenters cannot leave out those that fail; omit true");
            return Json{items_of(
                ask({"catalog.datacenters", "/v1/catalog/datacenters", {}, sorted_texts}))};
        }};
}

}  // namespace drover::agent::external
