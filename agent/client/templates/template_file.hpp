// Renders one `template` block of a task, and writes the result to its destination file.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "agent/client/task_dir/safe_path.hpp"
#include "agent/client/templates/render_lookups.hpp"
#include "agent/client/templates/template_sources.hpp"
#include "agent/config/blocks/task_files.hpp"
#include "engine/base/result.hpp"
#include "engine/client/task/interpolation.hpp"
#include "engine/schema/task.pb.h"

namespace drover::agent {

// The inputs that the templates of one task can read.
struct TemplateView {
    drivers::AllocDir directory;
    std::string task;
    std::map<std::string, std::string> environment;
    // resolves attr.*, meta.*, ...
    std::function<std::optional<std::string>(const std::string&)> of_node;
    TemplateRules rules;
    bool is_root{};  // see resolve_safe_path()
    TemplateSources sources{};
    bool has_secrets{};  // the environment contains secrets
    // These variables contain secrets that cannot be read now. A template that reads one fails to
    // render.
    std::set<std::string> unknown_variables{};
    std::function<bool()> is_cancelled{};  // returns true to abort a rendering
};

struct RenderedTemplate {
    std::string text;
    // The files that the template read, each with its file_stamp().
    std::map<std::string, std::string> files;
    WallTime at{};     // the value of `timestamp`; saved as the file's modification time
    bool has_token{};  // the template read a token, which may differ at the next start
};

// If `lookups_used` has missing lookups afterwards, the returned text or error is meaningless.
[[nodiscard]] Result<RenderedTemplate> render_template(const schema::Template& block,
                                                       const TemplateView& view, WallTime now,
                                                       lookups::RenderLookups& lookups_used);
// Returns the content of the destination file, and the time at which it was rendered.
[[nodiscard]] Result<RenderedTemplate> read_rendered_file(const schema::Template& block,
                                                          const TemplateView& view);
[[nodiscard]] Result<void> write_rendered_file(const schema::Template& block,
                                               const TemplateView& view,
                                               const RenderedTemplate& filled);

// Returns a string that changes whenever the file changes, or "missing" if there is no such file.
[[nodiscard]] std::string file_stamp(const std::string& path);

}  // namespace drover::agent
