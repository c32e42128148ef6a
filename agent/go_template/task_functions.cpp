// See task_functions.hpp.
#include "agent/go_template/task_functions.hpp"

#include <algorithm>
#include <cstdio>
#include <memory>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/reading.hpp"
#include "agent/go_template/values.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

// Both ask the kernel. Each word of a query of addresses may be a call of its own.
constexpr std::size_t steps_of_a_file = 200, steps_of_a_query = 1000;

struct Absent {
    std::string_view reason;
    std::string_view names;
};
constexpr std::array absent{
    Absent{"comes with Consul, which this node does not ask: give its agent a consul block for the "
           "task's cluster",
           "key keyExists keyOrDefault ls safeLs tree safeTree service services node nodes "
           "datacenters"},
    Absent{"comes with Consul, but this release does not have it",
           "keyExistsGet connect partitions peerings exportedServices caLeaf caRoots"},
    Absent{
        "comes with Vault, which this node does not ask: give its agent and the task a vault block",
        "secret secrets pkiCert"},
    Absent{"comes with a task: it reads the cluster as that task",
           "nomadVar nomadVarList nomadVarListSafe nomadVarExists nomadService nomadServices"},
    Absent{"is refused on every node: a template runs no program and writes no other file",
           "plugin writeToFile"},
    Absent{"is refused on every node: {{template \"name\"}} does the same", "executeTemplate"},
};

void refuse_absent(Functions& all) {
    for (const auto& [reason, names] : absent) {
        for (std::string_view rest = names; !rest.empty();) {
            const std::size_t end = std::min(rest.find(' '), rest.size());
            all[std::string{rest.substr(0, end)}].refusal = reason;
            rest.remove_prefix(std::min(end + 1, rest.size()));
        }
    }
}

// By the reference date, Mon Jan 2 15:04:05 2006, as Go writes forms of time. In UTC.
std::string formatted(WallTime now, std::string_view form) {
    using namespace std::chrono;
    const sys_time<nanoseconds> at{nanoseconds{now.value()}};
    const auto day = floor<days>(at);
    const year_month_day date{day};
    const hh_mm_ss time{floor<milliseconds>(at - day)};
    const auto text = [](const char* format, auto value) {
        std::array<char, 24> room{};
        (void)std::snprintf(room.data(), room.size(), format, static_cast<int>(value));
        return std::string{room.data()};
    };
    constexpr std::array months{"January",   "February", "March",    "April",
                                "May",       "June",     "July",     "August",
                                "September", "October",  "November", "December"};
    constexpr std::array weekdays{"Sunday",   "Monday", "Tuesday", "Wednesday",
                                  "Thursday", "Friday", "Saturday"};
    const std::string month = months.at(unsigned{date.month()} - 1);
    const std::string weekday = weekdays.at(std::chrono::weekday{day}.c_encoding());
    const auto hour = time.hours().count();
    const auto twelve = hour % 12 == 0 ? 12 : hour % 12;
    const std::array<std::pair<std::string_view, std::string>, 26> parts{{
        {"2006", text("%04d", int{date.year()})},
        {"January", month},
        {"Monday", weekday},
        {"Z07:00", "Z"},
        {"Z0700", "Z"},
        {"-07:00", "+00:00"},
        {"-0700", "+0000"},
        {".000", text(".%03d", time.subseconds().count())},
        {"Jan", month.substr(0, 3)},
        {"Mon", weekday.substr(0, 3)},
        {"MST", "UTC"},
        {"01", text("%02d", unsigned{date.month()})},
        {"02", text("%02d", unsigned{date.day()})},
        {"03", text("%02d", twelve)},
        {"04", text("%02d", time.minutes().count())},
        {"05", text("%02d", time.seconds().count())},
        {"06", text("%02d", int{date.year()} % 100)},
        {"15", text("%02d", hour)},
        {"PM", hour < 12 ? "AM" : "PM"},
        {"pm", hour < 12 ? "am" : "pm"},
        {"_2", text("%2d", unsigned{date.day()})},
        {"1", text("%d", unsigned{date.month()})},
        {"2", text("%d", unsigned{date.day()})},
        {"3", text("%d", twelve)},
        {"4", text("%d", time.minutes().count())},
        {"5", text("%d", time.seconds().count())},
    }};
    spend_steps(40 + form.size() * 2);
    std::string out;
    while (!form.empty()) {
        const auto* const part = std::ranges::find_if(
            parts, [&](const auto& one) { return form.starts_with(one.first); });
        out += part == parts.end() ? std::string{form[0]} : part->second;
        form.remove_prefix(part == parts.end() ? 1 : part->first.size());
    }
    return out;
}

void add_surroundings(Functions& all, std::shared_ptr<const Surroundings> around) {
    all["env"] = {1, 1, [around](const Arguments& one) {
                      return JsonValue{around->variable(text_in(one[0])).value_or("")};
                  }};
    all["envOrDefault"] = {2, 2, [around](const Arguments& one) {
                               const auto value = around->variable(text_in(one[0]));
                               return value && !value->empty() ? JsonValue{*value} : one[1];
                           }};
    all["mustEnv"] = {1, 1, [around](const Arguments& one) {
                          const auto value = around->variable(text_in(one[0]));
                          if (!value) refuse("there is no variable " + text_in(one[0]));
                          return JsonValue{*value};
                      }};
    all["file"] = {1, 1, [around](const Arguments& one) {
                       spend_steps(steps_of_a_file);
                       auto content = around->read_file(text_in(one[0]));
                       if (!content) refuse(content.error().message);
                       return JsonValue{std::move(*content)};
                   }};
    all["sockaddr"] = {1, Function::any, [around](const Arguments& words) {
                           std::string query;
                           for (const JsonValue& word : words) query += text_in(word) + " ";
                           spend_steps(steps_of_a_query * (1 + query.size() / 16));
                           auto found = around->find_addresses(query);
                           if (!found) refuse(found.error().message);
                           return JsonValue{std::move(*found)};
                       }};
    all["timestamp"] = {
        0, 1, [around](const Arguments& one) {
            const std::string form = one.empty() ? "2006-01-02T15:04:05Z07:00" : text_in(one[0]);
            if (form == "unix")
                return JsonValue{std::to_string(around->now.value() / 1'000'000'000)};
            return JsonValue{formatted(around->now, form)};
        }};
}

// A time is the text that Go prints of it; `sprig_date` takes that of now, or seconds since 1970.
void add_sprig_times(Functions& all, WallTime now) {
    constexpr std::int64_t second = 1'000'000'000;
    const JsonValue now_text{formatted(now, "2006-01-02 15:04:05 -0700 MST")};
    const auto time_in = [now, now_text](const JsonValue& value) {
        if (value == now_text) return now;
        std::int64_t nanoseconds = 0;
        if (__builtin_mul_overflow(integer_in(value), second, &nanoseconds))
            refuse("the time is too far from 1970");
        return WallTime{nanoseconds};
    };
    all["sprig_now"] = {0, 0, [now_text](const Arguments&) { return JsonValue{now_text}; }};
    all["sprig_date"] = {2, 2, [time_in](const Arguments& one) {
                             return JsonValue{formatted(time_in(one[1]), text_in(one[0]))};
                         }};
    all["sprig_unixEpoch"] = {
        1, 1, [time_in](const Arguments& one) {
            return JsonValue{std::to_string(time_in(one[0]).value() / second)};
        }};
}

// Notes that a template keeps by name while it is filled in.
void add_scratch(Functions& all) {
    auto notes = std::make_shared<std::map<std::string, JsonValue>>();
    const auto kept = [](const std::string& name, const JsonValue& value) {
        spend_memory(sizeof(JsonValue::Member) + name.size());
        spend_memory_for(value);
        return sorted(value);
    };
    const auto set = [notes, kept](const Arguments& one, bool replaces) {
        const std::string name = text_in(one[0]);
        if (replaces || !notes->contains(name)) (*notes)[name] = kept(name, one[1]);
        return JsonValue{""};
    };
    const auto set_in_map = [notes, kept](const Arguments& one, bool replaces) {
        const std::string name = text_in(one[0]), key = text_in(one[1]);
        if (!notes->contains(name)) (*notes)[name] = kept(name, JsonValue::Object{});
        JsonValue& map = notes->at(name);
        if (map.object() == nullptr) refuse("\"" + name + "\" is no map");
        bool is_new = false;
        JsonValue& slot = member_slot(map, key, &is_new);
        if (replaces || is_new) slot = kept(key, one[2]);
        return JsonValue{""};
    };
    all["scratch.Key"] = {1, 1, [notes](const Arguments& one) {
                              return JsonValue{notes->contains(text_in(one[0]))};
                          }};
    all["scratch.Get"] = {1, 1, [notes](const Arguments& one) {
                              const auto found = notes->find(text_in(one[0]));
                              return found == notes->end() ? JsonValue{} : found->second;
                          }};
    all["scratch.Set"] = {2, 2, [set](const Arguments& one) { return set(one, true); }};
    all["scratch.SetX"] = {2, 2, [set](const Arguments& one) { return set(one, false); }};
    all["scratch.MapSet"] = {3, 3,
                             [set_in_map](const Arguments& one) { return set_in_map(one, true); }};
    all["scratch.MapSetX"] = {
        3, 3, [set_in_map](const Arguments& one) { return set_in_map(one, false); }};
    all["scratch.MapValues"] = {1, 1, [notes](const Arguments& one) {
                                    JsonValue::Array out;
                                    const auto map = notes->find(text_in(one[0]));
                                    if (map == notes->end()) return JsonValue{out};
                                    for (const auto& [key, value] : object_in(map->second))
                                        out.push_back(value);
                                    return JsonValue{std::move(out)};
                                }};
}

}  // namespace

Functions pure_functions(const Style& style) {
    Functions all = language_functions(style);
    add_text_functions(all);
    add_number_functions(all);
    add_data_functions(all);
    add_grouping_functions(all);
    add_sprig_functions(all);
    all["spew_sprintf"] = all.at("printf");
    return all;
}

Functions task_functions(Surroundings surroundings, const Style& style) {
    Functions all = pure_functions(style);
    refuse_absent(all);
    const auto around = std::make_shared<const Surroundings>(std::move(surroundings));
    add_surroundings(all, around);
    add_sprig_times(all, around->now);
    add_scratch(all);
    if (around->add_functions) around->add_functions(all);
    for (const std::string& name : around->denied) {
        // A function that no node has keeps its own reason, which names what to write instead.
        std::string& refusal = all[name].refusal;
        if (refusal.empty())
            refusal = "is refused by the configuration of this node (function_denylist)";
    }
    return all;
}

}  // namespace drover::agent::go_template
