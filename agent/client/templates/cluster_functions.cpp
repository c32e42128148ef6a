#include "agent/client/templates/cluster_functions.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/times.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/catalog.pb.h"
#include "engine/schema/objects/services.hpp"
#include "engine/schema/task.pb.h"

namespace drover::agent::lookups {
namespace {

using go_template::Arguments;
using go_template::refuse;
using go_template::text_in;
using go_template::with_fields;
using schema::JsonValue;
using Form = ClusterReader::VariableForm;

constexpr std::size_t query_bytes_max = 512;

std::string query_in(const JsonValue& argument) {
    std::string query = text_in(argument);
    if (query.size() > query_bytes_max) refuse("its argument is longer than any name or path");
    return query;
}

void check_region(const ClusterReader& reader, const std::string& region) {
    if (region.empty() || region == reader.region()) return;
    refuse("region " + drover::quoted(region) + " cannot be read: a template reads its own, " +
           drover::quoted(reader.region()));
}

std::string without_slashes(std::string_view path) { return std::string{trimmed(path, " /")}; }

// ---- services

struct ServiceQuery {
    std::string tag, name;
    std::string statuses{};  // as ",a,b,"; empty matches any status
    bool has_filter{};
};

// Parses "tag.name@region|status,status".
ServiceQuery service_query(const ClusterReader& reader, std::string text) {
    ServiceQuery query;
    if (std::string filter = cut_off(text, '|'); !filter.empty()) {
        query.has_filter = true;
        query.statuses = filter == "any" ? "" : "," + filter + ",";
        while (!query.statuses.empty() && !filter.empty()) {
            std::string rest = cut_off(filter, ',');
            if (filter != "passing" && filter != "warning" && filter != "critical")
                refuse(drover::quoted(filter) +
                       " is no state: write any, or some of passing, warning and critical");
            filter = std::move(rest);
        }
    }
    check_region(reader, cut_off(text, '@'));
    const std::size_t dot = text.rfind('.');
    if (dot != std::string::npos) query.tag = text.substr(0, dot);
    query.name = dot == std::string::npos ? text : text.substr(dot + 1);
    const auto is_of_name = [](unsigned char c) { return std::isalnum(c) || c == '-' || c == '_'; };
    if (query.name.empty() || !std::ranges::all_of(query.name, is_of_name))
        refuse(drover::quoted(text) + " is no service: write \"name\" or \"tag.name\"");
    return query;
}

bool is_asked_for(const JsonValue& instance, const ServiceQuery& query) {
    const std::string status = "," + *instance.find("Status")->text() + ",";
    if (!query.statuses.empty() && !query.statuses.contains(status)) return false;
    const JsonValue::Array& tags = *instance.find("Tags")->array();
    return query.tag.empty() || std::ranges::count(tags, JsonValue{query.tag}) != 0;
}

// Drops failing instances from a service list, with two exceptions that prevent needless restarts.
// The task's own group is kept, because the group would otherwise restart forever. If all instances
// fail, all are kept, because a database restart would otherwise restart its clients too. Nomad
// does not filter by health here, so an adopted task sees all instances until it restarts.
void hide_failing(std::vector<const JsonValue*>& instances, const ClusterReader& reader) {
    const auto is_failing = [](const JsonValue* one) {
        return *one->find("Status")->text() == "critical";
    };
    if (std::ranges::all_of(instances, is_failing)) return;
    std::erase_if(instances, [&](const JsonValue* one) {
        return is_failing(one) && !reader.is_of_own_group(*one);
    });
}

// Selects the same instances as the `choose` parameter of the HTTP API.
std::vector<const JsonValue*> chosen_of(const std::vector<const JsonValue*>& all,
                                        const JsonValue& count, const std::string& key) {
    std::int64_t requested = go_template::integer_in(count);
    if (requested < 0) refuse("the number of instances must not be negative");
    std::vector<schema::ServiceRegistration> named(all.size());
    std::vector<const schema::ServiceRegistration*> candidates;
    for (std::size_t i = 0; i < all.size(); ++i) {
        named[i].set_id(*all[i]->find("ID")->text());
        candidates.push_back(&named[i]);
    }
    schema::choose_instances(candidates, static_cast<std::size_t>(requested), key);
    std::vector<const JsonValue*> chosen;
    for (const auto* const one : candidates)
        chosen.push_back(all[static_cast<std::size_t>(one - named.data())]);
    return chosen;
}

JsonValue nomad_service(ClusterReader& reader, LookupResolver& resolver, const Arguments& all) {
    if (all.size() == 2) refuse("takes a name, or a number, a key and a name");
    const ServiceQuery query = service_query(reader, query_in(all.back()));
    const JsonValue* const cached = resolver.ask(reader.service(query.name));
    if (cached == nullptr) return JsonValue::Array{};
    // The render budget is charged for the whole list, because filtering and hashing it may produce
    // a much smaller result.
    go_template::spend_steps(cached->array()->size() * (all.size() == 3 ? 8 : 1));
    std::vector<const JsonValue*> instances;
    for (const JsonValue& one : *cached->array()) {
        if (is_asked_for(one, query)) instances.push_back(&one);
    }
    if (!query.has_filter && !reader.is_adopted()) hide_failing(instances, reader);
    if (all.size() == 3) instances = chosen_of(instances, all[0], text_in(all[1]));
    JsonValue::Array out;
    for (const JsonValue* const one : instances) {
        // Status and Weight are attached as fields, not as members, so that toJSON prints the same
        // as in Nomad.
        const JsonValue::Object& members = *one->object();
        const auto own = members.end() - 2;
        out.push_back(with_fields(JsonValue::Object(members.begin(), own),
                                  JsonValue::Object(own, members.end())));
    }
    return out;
}

JsonValue nomad_services(ClusterReader& reader, LookupResolver& resolver, const Arguments& all) {
    std::string text = all.empty() ? "" : query_in(all[0]);
    check_region(reader, cut_off(text, '@'));
    if (!text.empty()) refuse("takes no name: nomadService does");
    const JsonValue* const cached = resolver.ask(reader.services());
    return cached == nullptr ? JsonValue{JsonValue::Array{}} : *cached;
}

// ---- variables

struct VariableQuery {
    std::string space, path;
};

// Parses "path@namespace.region".
VariableQuery variable_query(const ClusterReader& reader, const Arguments& all) {
    std::string path = all.empty() ? "" : query_in(all[0]);
    std::string space = cut_off(path, '@');
    check_region(reader, cut_off(space, '.'));
    return {space.empty() ? reader.own_namespace() : space, without_slashes(path)};
}

// Wraps a count of nanoseconds so that it prints like a Go time value.
JsonValue time_value(const JsonValue& nanoseconds) {
    const JsonValue time =
        go_template::value_of_time(go_template::time_at(WallTime{*nanoseconds.integer()}));
    const JsonValue& text = *go_template::field_of(time, go_template::printed_field);
    return with_fields(nanoseconds, {{go_template::printed_field, text}, {"Time", time}});
}

JsonValue with_times(JsonValue variable) {
    for (const char* const name : {"CreateTime", "ModifyTime"})
        variable.set(name, time_value(*variable.find(name)));
    return variable;
}

JsonValue metadata_value(const JsonValue& metadata) {
    return with_fields(with_times(metadata),
                       {{go_template::printed_field, *metadata.find("Path")}});
}

// An item's Parent omits the items, because a variable's size would otherwise be quadratic in their
// number. An item is a struct in Nomad, so it is true even if it is empty or missing.
JsonValue item_value(const std::string& key, const JsonValue& value, const JsonValue& metadata) {
    return with_fields(value, {{"Key", key},
                               {"Value", value},
                               {"Metadata", metadata},
                               {"Parent", metadata},
                               {go_template::type_field, "dependency.NomadVarItem"}});
}

JsonValue variable_value(const JsonValue& whole) {
    const JsonValue& plain = *whole.find("Items");
    JsonValue metadata = whole;
    metadata.remove("Items");
    const JsonValue of_item =
        with_fields(metadata, {{go_template::printed_field, *whole.find("Path")}});
    JsonValue parent = with_times(whole);
    parent.set("Items", go_template::string_map(plain));
    JsonValue::Object items;
    JsonValue::Array keys, values, tuples;
    for (const auto& [key, value] : *plain.object()) {
        items.emplace_back(key, item_value(key, value, of_item));
        keys.emplace_back(key);
        values.push_back(value);
        tuples.emplace_back(JsonValue::Object{{"K", key}, {"V", value}});
    }
    return with_fields(std::move(items), {{"Keys", std::move(keys)},
                                          {"Values", std::move(values)},
                                          {"Tuples", std::move(tuples)},
                                          {"ItemsMap", plain},
                                          {"Metadata", metadata_value(metadata)},
                                          {"Parent", std::move(parent)},
                                          {go_template::missing_field, item_value("", "", {})}});
}

JsonValue nomad_var(ClusterReader& reader, LookupResolver& resolver, const Arguments& all) {
    const auto [space, path] = variable_query(reader, all);
    if (path.empty()) return with_fields({}, {{go_template::printed_field, "<nil>"}});
    const JsonValue* const cached = resolver.ask(reader.variable(space, path, Form::whole));
    return cached == nullptr ? JsonValue{} : variable_value(*cached);
}

JsonValue nomad_var_exists(ClusterReader& reader, LookupResolver& resolver, const Arguments& all) {
    const auto [space, path] = variable_query(reader, all);
    if (path.empty()) return false;
    const JsonValue* const cached = resolver.ask(reader.variable(space, path, Form::existence));
    return cached == nullptr ? JsonValue{false} : *cached;
}

template <bool needs_one>
JsonValue nomad_var_list(ClusterReader& reader, LookupResolver& resolver, const Arguments& all) {
    auto [space, prefix] = variable_query(reader, all);
    // The trailing slash is kept, so that the prefix "a/" does not match "ab".
    if (std::string written = all.empty() ? "" : text_in(all[0]); !prefix.empty()) {
        (void)cut_off(written, '@');
        if (written.ends_with('/')) prefix += '/';
    }
    JsonValue::Array out;
    if (const JsonValue* const cached = resolver.ask(reader.variables(space, prefix, needs_one))) {
        for (const JsonValue& one : *cached->array()) out.push_back(metadata_value(one));
    }
    return out;
}

}  // namespace

AddFunctions cluster_functions(std::shared_ptr<ClusterReader> reader) {
    return [reader = std::move(reader)](go_template::Functions& all, LookupResolver& resolver) {
        using Body = JsonValue (*)(ClusterReader&, LookupResolver&, const Arguments&);
        const auto add = [&](const char* name, std::size_t least, std::size_t most, Body body) {
            all[name] = {least, most, [reader, &resolver, body](const Arguments& arguments) {
                             return body(*reader, resolver, arguments);
                         }};
            all[name].takes = go_template::Function::Takes::printed;
        };
        add("nomadService", 1, 3, nomad_service);
        add("nomadServices", 0, 1, nomad_services);
        add("nomadVar", 1, 1, nomad_var);
        add("nomadVarExists", 1, 1, nomad_var_exists);
        add("nomadVarList", 0, 1, nomad_var_list<false>);
        add("nomadVarListSafe", 0, 1, nomad_var_list<true>);
    };
}

Result<Lookup> cluster_secret(ClusterReader& reader, const schema::Secret& block) {
    std::string space = reader.own_namespace();
    for (const auto& pair : block.config()) {
        if (pair.key() != "namespace" || !pair.value().has_text()) {
            return fail(Errc::invalid_argument,
                        "config " + drover::quoted(pair.key()) +
                            " cannot be used: provider nomad takes only namespace, a string");
        }
        if (!pair.value().text().empty()) space = pair.value().text();
    }
    if (!block.env().empty())
        return fail(Errc::invalid_argument, "provider nomad takes no env block: remove it");
    return reader.variable(space, without_slashes(block.path()), Form::items);
}

}  // namespace drover::agent::lookups
