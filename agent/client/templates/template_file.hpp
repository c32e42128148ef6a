// One `template` block of a task: its text, filled in, becomes a file.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "agent/client/task_dir/safe_path.hpp"
#include "agent/client/templates/asking.hpp"
#include "agent/client/templates/template_sources.hpp"
#include "agent/config/task_files.hpp"
#include "engine/base/result.hpp"
#include "engine/client/interpolation.hpp"
#include "engine/schema/task.pb.h"

namespace drover::agent {

// What the templates of one task see.
struct TemplateView {
    drivers::AllocDir directory;
    std::string task;
    std::map<std::string, std::string> environment;
    std::function<std::optional<std::string>(const std::string&)> of_node;  // attr.*, meta.*, ...
    TemplateRules rules;
    bool is_root{};  // as for find_place()
    TemplateSources sources{};
    bool has_secrets{};  // in its environment
    // Variables whose secrets cannot be read now. A template that asks for one is not filled in.
    std::set<std::string> unknown_variables{};
    std::function<bool()> is_cancelled{};  // ends a rendering that is under way
};

struct RenderedTemplate {
    std::string text;
    // Those that it read, each with what tells that it has changed since.
    std::map<std::string, std::string> files;
    WallTime at{};     // what `timestamp` gave; the file's time of change says it for later
    bool has_token{};  // it has read one from the environment, and the next start may get another
};

// Where `asking` has gaps afterwards, neither the text nor an error means anything.
[[nodiscard]] Result<RenderedTemplate> fill_in(const schema::Template& block,
                                               const TemplateView& view, WallTime now,
                                               lookups::Asking& asking);
// The file as it stands there, and when it was filled in.
[[nodiscard]] Result<RenderedTemplate> find_filled_in(const schema::Template& block,
                                                      const TemplateView& view);
[[nodiscard]] Result<void> put_in_place(const schema::Template& block, const TemplateView& view,
                                        const RenderedTemplate& filled);

// What changes whenever the file does; "missing" where there is none.
[[nodiscard]] std::string trace_of(const std::string& path);

}  // namespace drover::agent
