#include "sim/scenario/import/dependencies.hpp"

#include <re2/re2.h>

#include "engine/base/strings.hpp"
#include "engine/schema/objects/mesh.hpp"
#include "engine/schema/value.pb.h"

namespace drover::sim {
namespace {

// Returns the first group of each match within the actions of the task's templates.
std::set<std::string> matches_in_actions(const schema::Task& task, const RE2& pattern) {
    std::set<std::string> found;
    for (const schema::Template& block : task.templates()) {
        const std::string& text = block.embedded_tmpl();
        const std::string left = block.left_delim().empty() ? "{{" : block.left_delim();
        const std::string right = block.right_delim().empty() ? "}}" : block.right_delim();
        for (std::size_t at = text.find(left); at != std::string::npos; at = text.find(left, at)) {
            const std::size_t begin = at + left.size();
            at = std::min(text.find(right, begin), text.size());
            re2::StringPiece action{text.data() + begin, at - begin};
            for (std::string name; RE2::FindAndConsume(&action, pattern, &name);)
                found.insert(name);
        }
    }
    return found;
}

}  // namespace

std::set<std::string> services_read_by(const schema::Task& task, const schema::TaskGroup& group) {
    // The name may follow a count and a key, and stand between a tag and a datacenter.
    static const RE2 call{
        R"re((?:^|[\s(|=])(?:nomadService|service|connect)\b(?:\s+\d+\s+(?:\(.*?\)|\S+))?)re"
        R"re((?:\s+["`](?:[^"`\s]*\.)?([\w-]{1,63})["`@~|?])?)re"};
    static const RE2 kept_name{R"([\w-]{1,63}|\*)"};
    std::set<std::string> names = matches_in_actions(task, call);
    const auto is_file = [](const schema::Template& one) { return !one.source_path().empty(); };
    if (names.erase("") != 0 || std::ranges::any_of(task.templates(), is_file)) names.insert("*");
    if (const schema::Service* const service = schema::mesh_service_of(group, task)) {
        const schema::ConsulProxy& proxy = service->connect().sidecar_service().proxy();
        for (const auto& one : proxy.upstreams())
            names.insert(RE2::FullMatch(one.destination_name(), kept_name) ? one.destination_name()
                                                                           : "*");
        if (proxy.has_transparent_proxy()) names.insert("*");
    }
    for (const schema::StringPair& pair : task.meta()) {
        if (pair.key() != dependencies_meta_key) continue;
        for (const auto& name : split(pair.value(), ' ')) {
            if (RE2::FullMatch(std::string{name}, kept_name)) names.emplace(name);
        }
    }
    return names;
}

std::set<std::string> variables_needed_by(const schema::Task& task) {
    static const RE2 read{R"re(\bnomadVar\s+["`]([\w/~-]+)["`])re"};
    static const RE2 guard{R"re(\bnomadVarExists\s+["`]([\w/~-]+)["`])re"};
    std::set<std::string> paths = matches_in_actions(task, read);
    for (const std::string& path : matches_in_actions(task, guard)) paths.erase(path);
    return paths;
}

}  // namespace drover::sim
