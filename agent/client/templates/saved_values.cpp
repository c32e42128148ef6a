#include "agent/client/templates/saved_values.hpp"

#include "agent/client/task_dir/safe_path.hpp"
#include "agent/crypto/cipher.hpp"
#include "agent/crypto/digests.hpp"
#include "drivers/shared/os/record.hpp"
#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/process.hpp"

namespace drover::agent {
namespace {

constexpr const char* last_values_name = ".drover-last-values";
constexpr const char* variables_name = ".drover-variables";
constexpr const char* baselines_name = ".drover-baselines";
// The size is limited because the file uses space in the task's secrets directory.
constexpr std::size_t kept_bytes_max = 256UL << 10U;

SafePath kept_place(const SavedValuesFile& file, const char* name) {
    return {file.directory.task(file.task), std::string{"secrets/"} + name};
}

secrets::SecretBytes kept_key(const SavedValuesFile& file) {
    return secrets::SecretBytes::copy_of(
        login::sha256_of("last values of tasks\n" + file.node_secret));
}

// This associated data binds a file to its task and its name, so that a copy elsewhere does not
// decrypt.
std::string kept_context(const SavedValuesFile& file, std::string_view name) {
    const std::string& path = file.directory.path();
    return path.substr(path.rfind('/') + 1) + "/" + file.task +
           (name == variables_name   ? "/variables"
            : name == baselines_name ? "/baselines"
                                     : "");
}

void add_kept_pairs(drivers::Record& record, const char* key,
                    const std::map<std::string, std::string>& pairs) {
    for (const auto& [name, value] : pairs) {
        record.add(key, name);
        record.add(key, value);
    }
}

std::map<std::string, std::string> kept_pairs(const drivers::Record& record, const char* key) {
    std::map<std::string, std::string> pairs;
    const auto all = record.all(key);
    for (std::size_t i = 0; i + 1 < all.size(); i += 2) pairs[all[i]] = all[i + 1];
    return pairs;
}

SavedValues load_kept(const SavedValuesFile& file, const char* name) {
    const auto sealed = read_safe_path(kept_place(file, name));
    if (!sealed) return {};
    const auto plain = secrets::decrypt_bytes(kept_key(file), *sealed, kept_context(file, name));
    if (!plain) return {};
    const auto record = drivers::Record::parse(plain->reveal(), name);
    if (!record) return {};
    SavedValues values{std::nullopt, kept_pairs(*record, "text")};
    if (record->has("secret")) values.secrets = kept_pairs(*record, "secret");
    return values;
}

Result<void> save_kept(const SavedValuesFile& file, const char* name, const SavedValues& values) {
    const auto folder = open_safe_directory({file.directory.task(file.task), "secrets"});
    if (!folder) return tl::unexpected{folder.error()};
    const bool is_in_memory = os::is_in_memory(folder->get());
    drivers::Record record;
    if (values.secrets && is_in_memory) add_kept_pairs(record, "secret", *values.secrets);
    add_kept_pairs(record, "text", values.env_texts);
    const std::string plain = record.encode();
    const bool is_empty = !record.has("secret") && !record.has("text");
    Result<void> saved;
    if (plain.size() > kept_bytes_max) {
        saved = fail(Errc::invalid_argument, "they are larger than 256 KiB");
    } else if (!is_empty) {
        saved =
            write_safe_path(kept_place(file, name),
                            secrets::encrypt_bytes(kept_key(file), plain, kept_context(file, name)),
                            {.user = os::own_user(), .group = os::own_group()});
    }
    if (is_empty || !saved) os::remove_at(folder->get(), name);
    return saved;
}

}  // namespace

SavedValues SavedValuesFile::load() const { return load_kept(*this, last_values_name); }

Result<void> SavedValuesFile::save(const SavedValues& values) const {
    return save_kept(*this, last_values_name, values);
}

SavedValuesFile::Variables SavedValuesFile::load_variables() const {
    SavedValues values = load_kept(*this, variables_name);
    if (values.secrets) values.env_texts.merge(*values.secrets);
    return std::move(values.env_texts);
}

Result<void> SavedValuesFile::save_variables(const Variables& of_templates,
                                             const Variables& of_secrets) const {
    return save_kept(*this, variables_name, {of_secrets, of_templates});
}

SavedValuesFile::Baselines SavedValuesFile::load_baselines() const {
    return load_kept(*this, baselines_name).env_texts;
}

Result<void> SavedValuesFile::save_baselines(const Baselines& baselines) const {
    return save_kept(*this, baselines_name, {std::nullopt, baselines});
}

}  // namespace drover::agent
