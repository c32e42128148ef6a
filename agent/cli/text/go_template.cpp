// Finds out which fields are durations: an answer's JSON has only numbers for them.
#include "agent/cli/text/go_template.hpp"

#include <google/protobuf/descriptor.h>

#include <set>
#include <string>

#include "agent/go_template/functions/task_functions.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/json.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/options.pb.h"

namespace drover::agent::cli {
namespace {

namespace pb = google::protobuf;

struct Names {
    std::set<std::string, std::less<>> durations, others;
    std::set<const pb::Descriptor*> seen;

    void walk(const pb::Descriptor& type) {
        if (!seen.insert(&type).second) return;
        for (int i = 0; i < type.field_count(); ++i) {
            const pb::FieldDescriptor& field = *type.field(i);
            if (field.message_type() != nullptr) {
                walk(*field.message_type());
            } else {
                const bool is_one = field.options().GetExtension(schema::duration);
                (is_one ? durations : others).insert(schema::json_name(field));
            }
        }
    }
};

// Where another object has a field of the same name that is no duration, the value stays a number.
std::set<std::string, std::less<>> duration_names() {
    Names names;
    for (const pb::Descriptor* type :
         {schema::Job::descriptor(), schema::Allocation::descriptor(),
          schema::Deployment::descriptor(), schema::Node::descriptor()})
        names.walk(*type);
    for (const std::string& other : names.others) names.durations.erase(other);
    return std::move(names.durations);
}

bool is_duration(std::string_view name) {
    static const std::set<std::string, std::less<>> names = duration_names();
    return names.contains(name);
}

// Nomad's command line has Sprig's functions without their prefix.
go_template::Functions command_line_functions(const go_template::Style& style) {
    constexpr std::string_view prefix = "sprig_";
    const go_template::Functions pure = go_template::pure_functions(style);
    go_template::Functions all = pure;
    for (const auto& [name, function] : pure) {
        if (name.starts_with(prefix)) all.try_emplace(name.substr(prefix.size()), function);
    }
    return all;
}

}  // namespace

Result<std::string> render_template(std::string_view text, const schema::JsonValue& data) {
    go_template::Options options;
    options.style.is_duration = is_duration;
    static const go_template::Functions functions = command_line_functions(options.style);
    return go_template::render(text, data, functions, options);
}

}  // namespace drover::agent::cli
