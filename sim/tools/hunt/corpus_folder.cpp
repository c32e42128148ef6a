#include "sim/tools/hunt/corpus_folder.hpp"

#include <algorithm>
#include <cctype>
#include <fstream>
#include <iomanip>
#include <set>
#include <sstream>

#include "sim/tools/shrink/expand.hpp"

namespace drover::sim {
namespace {

namespace fs = std::filesystem;

constexpr const char* features_suffix = ".features";
constexpr std::uintmax_t corpus_file_bytes_max = 4 << 20;

Result<std::string> read_corpus_file(const fs::path& file) {
    std::error_code error;
    const std::uintmax_t size = fs::file_size(file, error);
    if (!error && size > corpus_file_bytes_max)
        return fail(Errc::invalid_argument, file.string() + " is larger than 4 MiB");
    std::ifstream in{file, std::ios::binary};
    if (error || !in) return fail(Errc::not_found, file.string() + " cannot be read");
    return std::string{std::istreambuf_iterator<char>{in}, {}};
}

}  // namespace

Result<void> write_whole_file(const fs::path& file, const std::string& text) {
    const fs::path partial = file.string() + ".partial";
    std::error_code error;
    const bool is_written =
        static_cast<bool>(std::ofstream{partial, std::ios::binary} << text << std::flush);
    if (is_written) fs::rename(partial, file, error);
    if (is_written && !error) return {};
    fs::remove(partial, error);
    return fail(Errc::internal,
                file.string() + ": cannot be written; check the free space and the permissions");
}

std::string file_stem(const Scenario& scenario) {
    constexpr std::size_t letters_max = 60;
    std::string stem;
    for (const char letter : scenario.name) {
        const auto code = static_cast<unsigned char>(letter);
        if (stem.size() < letters_max && code < 128) stem += std::isalnum(code) != 0 ? letter : '-';
    }
    stem.erase(0, stem.find_first_not_of('-'));
    return stem.empty() ? "scenario" : stem;
}

std::string id_text(std::uint64_t id) {
    std::ostringstream text;
    text << std::hex << std::setw(16) << std::setfill('0') << id;
    return text.str();
}

std::uint64_t id_of(const Document& scenario) {
    if (scenario.key == "file" || scenario.key == "var_files" || scenario.key == "state") return 0;
    std::string_view value = scenario.value;
    while (value.ends_with('\n')) value.remove_suffix(1);  // a written block ends with exactly one
    std::uint64_t id = feature_of(scenario.key, value);
    for (const Document& child : scenario.children) id = feature_of(id, id_of(child));
    return id;
}

CorpusFolder::CorpusFolder(const fs::path& root, const ScenarioFile& source)
    : folder_{root /
              (file_stem(source.scenario) + "-" + id_text(id_of(Document::parse(source.text))))},
      source_{source.scenario.file} {}

Result<void> CorpusFolder::create() const {
    std::error_code error;
    fs::create_directories(folder_, error);
    if (!error) return {};
    return fail(Errc::invalid_argument,
                folder_.string() + " cannot be created: " + error.message());
}

fs::path CorpusFolder::path_of(const CorpusEntry& entry) const {
    return folder_ / (id_text(id_of(entry.scenario)) + ".yaml");
}

Result<CorpusEntry> CorpusFolder::load_entry(const fs::path& file) const {
    const auto text = read_corpus_file(file);
    const auto features = read_corpus_file(fs::path{file}.replace_extension(features_suffix));
    if (!text || !features) return tl::unexpected{text ? features.error() : text.error()};
    const auto not_own =
        fail(Errc::invalid_argument,
             file.string() + " was not written by a hunt; name it as a FILE to start from it");
    CorpusEntry entry;
    try {
        entry.scenario = Document::parse(*text);
        if (path_of(entry) != file) return not_own;
        entry.scenario = Document::parse(text_for_file(entry.scenario, file.string(), source_));
    } catch (...) {  // the reader of YAML throws several types
        return not_own;
    }
    std::uint32_t cost_ms = 0;
    std::istringstream{*features} >> cost_ms;
    entry.cost = std::chrono::milliseconds{std::max(cost_ms, 1U)};
    entry.features = parse_features(features->substr(features->find('\n') + 1));
    return entry;
}

std::vector<CorpusEntry> CorpusFolder::load(std::vector<std::string>& warnings) const {
    std::set<fs::path> files;
    std::error_code error;
    for (fs::directory_iterator one{folder_, error}; !error && one != fs::directory_iterator{};
         one.increment(error)) {
        if (one->path().extension() == ".yaml") files.insert(one->path());
    }
    std::vector<CorpusEntry> entries;
    for (const fs::path& file : files) {
        if (auto entry = load_entry(file)) {
            entries.push_back(std::move(*entry));
        } else {
            warnings.push_back("an entry of the corpus is skipped: " + entry.error().message);
        }
    }
    return entries;
}

Result<void> CorpusFolder::save(const CorpusEntry& entry) const {
    const fs::path file = path_of(entry);
    const auto cost = std::chrono::ceil<std::chrono::milliseconds>(entry.cost);
    const std::string features =
        std::to_string(cost.count()) + "\n" + features_text(entry.features);
    return write_whole_file(fs::path{file}.replace_extension(features_suffix), features)
        .and_then([&] {
            return write_whole_file(file, text_for_file(entry.scenario, source_, file.string()));
        });
}

void CorpusFolder::erase(const CorpusEntry& entry) const {
    fs::path file = path_of(entry);
    std::error_code ignored;  // another hunt on this folder may have been first
    fs::remove(file, ignored);
    fs::remove(file.replace_extension(features_suffix), ignored);
}

}  // namespace drover::sim
