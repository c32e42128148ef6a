// See template_file.hpp.
#include "agent/client/templates/template_file.hpp"

#include <sys/stat.h>

#include <charconv>

#include "agent/go_template/task_functions.hpp"
#include "drivers/shared/os/posix.hpp"
#include "io/address_template/template.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t file_bytes_max = 64UL << 20U;

Result<std::string> read_named(const std::string& path, const TemplateView& view,
                               RenderedTemplate& rendered) {
    const bool anywhere = view.rules.reads_anywhere && path.starts_with('/');
    const auto place = find_place(view.directory, view.task, path, view.is_root);
    if (place) {
        rendered.files[place->whole()] = trace_of(place->whole());
        auto text = read_place(*place);
        if (text || !anywhere) return text;
    }
    if (!anywhere) return tl::unexpected{place.error()};
    rendered.files[path] = trace_of(path);
    return drivers::read_file(path, file_bytes_max);
}

Result<std::string> text_of(const schema::Template& block, const TemplateView& view) {
    if (block.source_path().empty()) return block.embedded_tmpl();
    RenderedTemplate read;
    auto text = read_named(block.source_path(), view, read);
    if (!text) return fail(text.error().code, "source: " + text.error().message);
    return text;
}

Result<FileLook> look_of(const schema::Template& block) {
    FileLook look;
    const std::string& perms = block.perms();
    const auto read = std::from_chars(perms.data(), perms.data() + perms.size(), look.mode, 8);
    if (perms.empty())
        look.mode = 0644;
    else if (read.ptr != perms.data() + perms.size() || read.ec != std::errc{} || look.mode > 0777)
        return fail(Errc::invalid_argument, "perms \"" + perms + "\" must be like 0644");
    if (block.has_uid() && block.uid() >= 0) look.user = static_cast<unsigned>(block.uid());
    if (block.has_gid() && block.gid() >= 0) look.group = static_cast<unsigned>(block.gid());
    return look;
}

bool is_token_variable(const std::string& name) {
    return name == "VAULT_TOKEN" || name == "CONSUL_TOKEN" || name == "CONSUL_HTTP_TOKEN" ||
           name.starts_with("NOMAD_TOKEN");
}

}  // namespace

std::string trace_of(const std::string& path) {
    struct stat info{};
    if (::stat(path.c_str(), &info) != 0) return "missing";
    return std::to_string(info.st_dev) + " " + std::to_string(info.st_ino) + " " +
           std::to_string(info.st_size) + " " + std::to_string(info.st_mtim.tv_sec) + "." +
           std::to_string(info.st_mtim.tv_nsec);
}

Result<RenderedTemplate> fill_in(const schema::Template& block, const TemplateView& view,
                                 WallTime now, lookups::Asking& asking) {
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
    go_template::Surroundings around;
    std::string unknown;
    around.variable = [&](const std::string& name) -> std::optional<std::string> {
        if (view.unknown_variables.contains(name)) unknown = name;
        const auto found = view.environment.find(name);
        if (found == view.environment.end())
            return view.of_node ? view.of_node(name) : std::nullopt;
        rendered.has_token = rendered.has_token || is_token_variable(name);
        return found->second;
    };
    around.read_file = [&](const std::string& path) { return read_named(path, view, rendered); };
    around.find_addresses = [](const std::string& query) {
        return io::read_interfaces().and_then([&](const io::Interfaces& interfaces) {
            return io::expand_template("{{ " + query + " }}", interfaces);
        });
    };
    around.add_functions = [&](go_template::Functions& all) {
        for (const lookups::AddFunctions& add : view.sources.functions) add(all, asking);
    };
    options.has_read_secrets = [&] {
        const std::string folder = view.directory.secrets(view.task) + "/";
        const auto file = rendered.files.lower_bound(folder);
        return view.has_secrets || asking.has_secrets() || rendered.has_token ||
               (file != rendered.files.end() && file->first.starts_with(folder));
    };
    options.is_cancelled = view.is_cancelled;
    around.now = now;
    around.denied = {view.rules.denied.begin(), view.rules.denied.end()};
    const auto functions = go_template::task_functions(std::move(around), options.style);
    auto filled = go_template::render(*text, {}, functions, options);
    if (!unknown.empty())
        return fail(Errc::not_found, "the secret in the variable " + unknown + " cannot be read");
    if (!filled) return tl::unexpected{filled.error()};
    rendered.text = std::move(*filled);
    return rendered;
}

Result<RenderedTemplate> find_filled_in(const schema::Template& block, const TemplateView& view) {
    const auto place = find_place(view.directory, view.task, block.dest_path(), view.is_root);
    if (!place) return tl::unexpected{place.error()};
    auto text = read_place(*place);
    if (!text) return tl::unexpected{text.error()};
    struct stat info{};
    if (::lstat(place->whole().c_str(), &info) != 0)
        return fail(Errc::not_found, place->whole() + ": has gone");
    constexpr std::int64_t second = 1'000'000'000;
    return RenderedTemplate{
        std::move(*text), {}, WallTime{info.st_mtim.tv_sec * second + info.st_mtim.tv_nsec}};
}

Result<void> put_in_place(const schema::Template& block, const TemplateView& view,
                          const RenderedTemplate& filled) {
    const auto place = find_place(view.directory, view.task, block.dest_path(), view.is_root);
    if (!place) return fail(place.error().code, "destination " + place.error().message);
    auto look = look_of(block);
    if (!look) return tl::unexpected{look.error()};
    look->changed_at = filled.at;
    return write_place(*place, filled.text, *look);
}

}  // namespace drover::agent
