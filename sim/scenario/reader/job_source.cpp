#include "sim/scenario/reader/job_source.hpp"

#include <fstream>
#include <iterator>

#include "engine/hcl/encoding.hpp"

namespace drover::sim {
namespace {

namespace fs = std::filesystem;

std::string read_bytes(Section& section, std::string_view key, const fs::path& path) {
    std::error_code error;
    if (!fs::is_regular_file(path, error))
        section.refuse(key, path.string() + " is not a file; paths are relative to the scenario");
    if (fs::file_size(path, error) > jobspec::text_size_max)
        section.refuse(key, path.string() + " is larger than 32 MiB, the limit for a job");
    std::ifstream in{path, std::ios::binary};
    if (!in) section.refuse(key, path.string() + " cannot be read; check its permissions");
    return {std::istreambuf_iterator<char>{in}, {}};
}

jobspec::Source read_source(Section& section, std::string_view key, const fs::path& path) {
    auto text = hcl::utf8_text(read_bytes(section, key, path));
    if (!text) section.refuse(key, path.string() + ": " + text.error());
    return {path.string(), std::move(*text)};
}

jobspec::VariableInputs read_variables(Section& section, const fs::path& folder) {
    jobspec::VariableInputs variables;
    section.each("var_files", [&](const YAML::Node& item) {
        variables.files.push_back(
            read_source(section, "var_files", folder / scalar_text(item, "a file")));
    });
    const auto pairs = section.pairs("vars");
    variables.flags.assign(pairs.begin(), pairs.end());
    return variables;
}

// The parser requests a file by failing without it, so it runs until it requests no new file.
jobspec::Parsed evaluate_hcl(Section& section, std::string_view key, const jobspec::Source& source,
                             const jobspec::VariableInputs& variables, const fs::path& folder) {
    // timestamp(), uuidv4() and abspath() must give the same job on every machine.
    jobspec::FileInputs inputs{.working_directory = "/", .now = WallTime{}, .prng = Prng{0}};
    while (true) {
        auto parsed = jobspec::parse_hcl(source, variables, inputs);
        if (parsed) return std::move(*parsed);
        const std::size_t files_before = inputs.files.size();
        for (const hcl::Diagnostic& diagnostic : parsed.error()) {
            if (!diagnostic.need) continue;
            if (diagnostic.need->kind != hcl::HostNeed::Kind::file) {
                section.refuse(key,
                               "the simulator has no fileset(); convert the job to JSON with "
                               "`drover job run -output`");
            }
            const fs::path path = folder / diagnostic.need->path;
            auto& content = inputs.files[diagnostic.need->path];
            if (std::error_code error; fs::exists(path, error))
                content = read_bytes(section, key, path);
        }
        if (inputs.files.size() == files_before) section.refuse(key, hcl::to_text(parsed.error()));
    }
}

// A single value stands for a list of one, as everywhere in a scenario.
std::vector<YAML::Node> items_under(const YAML::Node& map, const char* key) {
    const YAML::Node value = map[key];
    if (!value) return {};
    if (!value.IsSequence()) return {value};
    return {value.begin(), value.end()};
}

}  // namespace

jobspec::Parsed parse_job_source(Section& section, const fs::path& folder) {
    const jobspec::VariableInputs variables = read_variables(section, folder);
    if (section.has("hcl")) {
        if (section.has("file")) section.refuse("hcl", "write either file or hcl");
        if (!section.child("hcl").IsScalar()) section.refuse("hcl", "write the text of a job file");
        return evaluate_hcl(section, "hcl", {"hcl", section.child("hcl").Scalar()}, variables,
                            folder);
    }
    const fs::path path = folder / section.required_text("file");
    const jobspec::Source source = read_source(section, "file", path);
    const std::size_t first = source.text.find_first_not_of(" \t\r\n");
    if (first == std::string::npos || source.text[first] != '{')
        return evaluate_hcl(section, "file", source, variables, path.parent_path());
    if (!variables.files.empty() || !variables.flags.empty())
        section.refuse("file", "a job in JSON has no variables; remove vars and var_files");
    auto parsed = jobspec::parse_json(source.text);
    if (!parsed) section.refuse("file", source.name + ": " + parsed.error().message);
    return std::move(*parsed);
}

void move_job_paths(YAML::Node scenario, const fs::path& from, const fs::path& to) {
    const auto move = [&](YAML::Node path) {
        if (fs::path{path.Scalar()}.is_absolute()) return;
        const fs::path whole = fs::absolute(from).parent_path() / path.Scalar();
        path = (to.empty() ? whole : fs::proximate(whole, fs::absolute(to).parent_path())).string();
    };
    for (const YAML::Node& region : items_under(scenario, "regions"))
        move_job_paths(region, from, to);
    for (const YAML::Node& cluster : items_under(scenario, "cluster"))
        std::ranges::for_each(items_under(cluster, "state"), move);
    const auto move_job_file = [&](const YAML::Node& owner) {
        for (const char* const key : {"file", "var_files"})
            std::ranges::for_each(items_under(owner, key), move);
    };
    for (const YAML::Node& load : items_under(scenario, "load"))
        std::ranges::for_each(items_under(load, "job"), move_job_file);
    std::ranges::for_each(items_under(scenario, "timeline"), move_job_file);
}

}  // namespace drover::sim
