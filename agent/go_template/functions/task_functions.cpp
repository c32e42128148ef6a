// Implements task_functions.hpp.
#include "agent/go_template/functions/task_functions.hpp"

#include <algorithm>
#include <memory>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/values.hpp"
#include "engine/base/strings.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

// `file` and `sockaddr` cost many steps, because they make system calls. Each word of a sockaddr
// query may need its own call.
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
           "connect partitions peerings exportedServices importedServices caLeaf caRoots"},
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
        for (const std::string& name : split<std::string>(names, ' ')) all[name].refusal = reason;
    }
}

void add_task_info(Functions& all, std::shared_ptr<const TaskInfo> info) {
    all["env"] = {1, 1, [info](const Arguments& one) {
                      return JsonValue{info->variable(text_in(one[0])).value_or("")};
                  }};
    all["envOrDefault"] = {2, 2, [info](const Arguments& one) {
                               const auto value = info->variable(text_in(one[0]));
                               return value ? JsonValue{*value} : one[1];
                           }};
    all["mustEnv"] = {1, 1, [info](const Arguments& one) {
                          const auto value = info->variable(text_in(one[0]));
                          if (!value) refuse("there is no variable " + text_in(one[0]));
                          if (value->empty()) refuse(text_in(one[0]) + " is empty");
                          return JsonValue{*value};
                      }};
    all["file"] = {1, 1, [info](const Arguments& one) {
                       if (text_in(one[0]).empty()) return JsonValue{""};
                       spend_steps(steps_of_a_file);
                       auto content = info->read_file(text_in(one[0]));
                       if (!content) refuse(content.error().message);
                       return JsonValue{std::move(*content)};
                   }};
    all["sockaddr"] = {1, Function::any, [info](const Arguments& words) {
                           std::string query;
                           for (const JsonValue& word : words) query += text_in(word) + " ";
                           spend_steps(steps_of_a_query * (1 + query.size() / 16));
                           auto found = info->find_addresses(query);
                           if (!found) refuse(found.error().message);
                           return JsonValue{std::move(*found)};
                       }};
    // These two functions do nothing. In Nomad they write to the agent's standard output, which a
    // job must not be able to do.
    all["spew_dump"] = all["spew_printf"] = {0, any_count, [](Given) { return JsonValue{""}; }};
}

// Registers the scratch functions also as methods of the value that `scratch` returns.
void add_scratch_methods(Functions& all) {
    for (const std::string name : {"Key", "Get", "Set", "SetX", "MapSet", "MapSetX", "MapValues"}) {
        Function& function = all.at("scratch." + name);
        function.takes = Takes::fields;
        Function& method = all["*template.Scratch." + name] = function;
        method.least = method.most = function.least + 1;
        method.run = [run = function.run](Given given) {
            Arguments::Pointers rest;
            for (std::size_t i = 1; i < given.size(); ++i) rest.push_back(&given[i]);
            return run(Arguments{std::move(rest)});
        };
    }
    all["scratch"] = {0, 0,
                      [](Given) { return with_fields({}, {{type_field, "*template.Scratch"}}); }};
}

// Adds the scratch functions, which give a template a key/value store while it renders.
void add_scratch(Functions& all) {
    auto notes = std::make_shared<std::map<std::string, JsonValue>>();
    const auto kept = [](const std::string& name, const JsonValue& value) {
        spend_memory(sizeof(JsonValue::Member) + name.size());
        spend_memory_for(value);
        return value;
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
        if (&content_of(map) != &map) map = JsonValue{content_of(map)};
        if (map.object() == nullptr) refuse("\"" + name + "\" is not a map");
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
    all["scratch.MapValues"] = {
        1, 1, [notes](const Arguments& one) {
            JsonValue::Array out;
            const auto map = notes->find(text_in(one[0]));
            if (map == notes->end() || content_of(map->second).object() == nullptr)
                return nil_list();
            for (const auto& [key, value] : object_in(map->second)) out.push_back(value);
            return JsonValue{std::move(out)};
        }};
}

}  // namespace

Functions pure_functions(const Style& style) {
    Functions all = language_functions(style);
    for (const auto add :
         {add_text_functions, add_word_functions, add_regex_functions, add_encoding_functions,
          add_path_functions, add_number_functions, add_sprig_number_functions, add_data_functions,
          add_list_functions, add_map_functions, add_grouping_functions, add_time_functions,
          add_version_functions, add_secret_functions, add_sprig_functions})
        add(all);
    all["spew_sprintf"] = all.at("printf");
    return all;
}

Functions task_functions(TaskInfo task_info, const Style& style) {
    Functions all = pure_functions(style);
    refuse_absent(all);
    const auto info = std::make_shared<const TaskInfo>(std::move(task_info));
    add_task_info(all, info);
    add_clock_functions(all, info->now);
    add_certificate_functions(all, info->now);
    add_scratch(all);
    add_scratch_methods(all);
    if (info->add_functions) info->add_functions(all);
    for (const std::string& name : info->denied) {
        // A function that is never available keeps its own message, which names the alternative.
        std::string& refusal = all[name].refusal;
        if (refusal.empty())
            refusal = "is refused by the configuration of this node (function_denylist)";
    }
    return all;
}

}  // namespace drover::agent::go_template
