#include "agent/client/templates/template_file.hpp"

#include <charconv>

#include "agent/go_template/functions/task_functions.hpp"
#include "io/address_template/template.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/path.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t file_bytes_max = 64UL << 20U;

Result<std::string> read_named(const std::string& path, const TemplateView& view,
                               RenderedTemplate& rendered) {
    const bool anywhere = view.rules.reads_anywhere && os::is_absolute(path);
    const auto target = resolve_safe_path(view.directory, view.task, path, view.is_root);
    if (target) {
        rendered.files[target->whole()] = file_stamp(target->whole());
        auto text = read_safe_path(*target);
        if (text || !anywhere) return text;
    }
    if (!anywhere) return tl::unexpected{target.error()};
    rendered.files[path] = file_stamp(path);
    return drivers::read_file(path, file_bytes_max);
}

Result<std::string> text_of(const schema::Template& block, const TemplateView& view) {
    if (block.source_path().empty()) return block.embedded_tmpl();
    RenderedTemplate read;
    auto text = read_named(block.source_path(), view, read);
    if (text) return text;
    // The node's own files are out of reach, so such a path was looked up in the task's directory.
    const std::string& path = block.source_path();
    const bool is_of_node = os::is_absolute(path) && !view.rules.reads_anywhere &&
                            !path.starts_with(view.directory.path()) &&
                            !path.starts_with("/local/") && !path.starts_with("/alloc/") &&
                            !path.starts_with("/secrets/");
    const bool escapes = read.files.empty() || is_of_node;
    return fail(text.error().code,
                (escapes ? "template source path escapes alloc directory: " : "source: ") +
                    text.error().message);
}

Result<FileAttributes> attributes_of(const schema::Template& block) {
    FileAttributes attributes;
    const std::string& perms = block.perms();
    const auto read =
        std::from_chars(perms.data(), perms.data() + perms.size(), attributes.mode, 8);
    if (perms.empty())
        attributes.mode = 0644;
    else if (read.ptr != perms.data() + perms.size() || read.ec != std::errc{} ||
             attributes.mode > 0777)
        return fail(Errc::invalid_argument, "perms \"" + perms + "\" must be like 0644");
    if (block.has_uid() && block.uid() >= 0) attributes.user = static_cast<unsigned>(block.uid());
    if (block.has_gid() && block.gid() >= 0) attributes.group = static_cast<unsigned>(block.gid());
    return attributes;
}

bool is_token_variable(const std::string& name) {
    return name == "VAULT_TOKEN" || name == "CONSUL_TOKEN" || name == "CONSUL_HTTP_TOKEN" ||
           name.starts_with("NOMAD_TOKEN");
}

}  // namespace

std::string file_stamp(const std::string& path) {
    const auto status = os::status_of(path);
    if (!status) return "missing";
    return std::to_string(status->device) + " " + std::to_string(status->inode) + " " +
           std::to_string(status->size) + " " + std::to_string(status->modified.value());
}

Result<RenderedTemplate> render_template(const schema::Template& block, const TemplateView& view,
                                         WallTime now, lookups::RenderLookups& lookups_used) {
    const auto text = text_of(block, view);
    if (!text) return tl::unexpected{text.error()};
    RenderedTemplate rendered;
    rendered.at = now;
    go_template::Options options;
    options.style.nothing = "<no value>";
    options.missing = block.err_missing_key() ? go_template::Options::Missing::refused_short
                                              : go_template::Options::Missing::null;
    if (!block.left_delim().empty()) options.left = block.left_delim();
    if (!block.right_delim().empty()) options.right = block.right_delim();
    go_template::TaskInfo task_info;
    std::string unknown;
    task_info.variable = [&](const std::string& name) -> std::optional<std::string> {
        if (view.unknown_variables.contains(name)) unknown = name;
        const auto found = view.environment.find(name);
        if (found == view.environment.end())
            return view.of_node ? view.of_node(name) : std::nullopt;
        rendered.has_token = rendered.has_token || is_token_variable(name);
        return found->second;
    };
    task_info.read_file = [&](const std::string& path) { return read_named(path, view, rendered); };
    task_info.find_addresses = [](const std::string& query) {
        return io::read_interfaces().and_then([&](const io::Interfaces& interfaces) {
            return io::expand_template("{{ " + query + " }}", interfaces);
        });
    };
    task_info.add_functions = [&](go_template::Functions& all) {
        for (const lookups::AddFunctions& add : view.sources.functions) add(all, lookups_used);
    };
    options.has_read_secrets = [&] {
        const std::string folder = view.directory.secrets(view.task) + "/";
        const auto file = rendered.files.lower_bound(folder);
        return view.has_secrets || lookups_used.has_secrets() || rendered.has_token ||
               (file != rendered.files.end() && file->first.starts_with(folder));
    };
    options.is_cancelled = view.is_cancelled;
    task_info.now = now;
    task_info.denied = {view.rules.denied.begin(), view.rules.denied.end()};
    const auto functions = go_template::task_functions(std::move(task_info), options.style);
    auto filled = go_template::render(*text, {}, functions, options);
    if (!unknown.empty())
        return fail(Errc::not_found, "the secret in the variable " + unknown + " cannot be read");
    if (!filled) return tl::unexpected{filled.error()};
    rendered.text = std::move(*filled);
    return rendered;
}

Result<RenderedTemplate> read_rendered_file(const schema::Template& block,
                                            const TemplateView& view) {
    const auto target =
        resolve_safe_path(view.directory, view.task, block.dest_path(), view.is_root);
    if (!target) return tl::unexpected{target.error()};
    auto text = read_safe_path(*target);
    if (!text) return tl::unexpected{text.error()};
    const auto status = os::status_of(target->whole(), os::no_follow);
    if (!status) return fail(Errc::not_found, target->whole() + ": has gone");
    return RenderedTemplate{std::move(*text), {}, status->modified};
}

Result<void> write_rendered_file(const schema::Template& block, const TemplateView& view,
                                 const RenderedTemplate& filled) {
    const auto target =
        resolve_safe_path(view.directory, view.task, block.dest_path(), view.is_root);
    if (!target) return fail(target.error().code, "destination " + target.error().message);
    auto attributes = attributes_of(block);
    if (!attributes) return tl::unexpected{attributes.error()};
    attributes->changed_at = filled.at;
    return write_safe_path(*target, filled.text, *attributes);
}

}  // namespace drover::agent
