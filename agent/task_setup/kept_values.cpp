// See kept_values.hpp.
#include "agent/task_setup/kept_values.hpp"

#include <linux/magic.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "agent/secrets/cipher.hpp"
#include "agent/task_setup/place.hpp"
#include "drivers/record.hpp"
#include "engine/jobspec/hcl/digest.hpp"

namespace drover::agent {
namespace {

constexpr const char* kept_file_name = ".drover-last-values";
// The file takes room from the task's own secrets.
constexpr std::size_t kept_bytes_max = 256UL << 10U;

Place kept_place(const KeptValuesFile& file) {
    return {file.directory.task(file.task), std::string{"secrets/"} + kept_file_name};
}

secrets::SecretBytes kept_key(const KeptValuesFile& file) {
    return secrets::SecretBytes::copy_of(hcl::sha256("last values of tasks\n" + file.node_secret));
}

// The file of one task is of no use in the folder of another.
std::string kept_context(const KeptValuesFile& file) {
    const std::string& path = file.directory.path();
    return path.substr(path.rfind('/') + 1) + "/" + file.task;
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

}  // namespace

KeptValues KeptValuesFile::load() const {
    const auto sealed = read_place(kept_place(*this));
    if (!sealed) return {};
    const auto plain = secrets::decrypt_bytes(kept_key(*this), *sealed, kept_context(*this));
    if (!plain) return {};
    const auto record = drivers::Record::parse(plain->reveal(), kept_file_name);
    if (!record) return {};
    KeptValues values{std::nullopt, kept_pairs(*record, "text")};
    if (record->has("secret")) values.secrets = kept_pairs(*record, "secret");
    return values;
}

Result<void> KeptValuesFile::save(const KeptValues& values) const {
    const auto folder = open_place({directory.task(task), "secrets"});
    if (!folder) return tl::unexpected{folder.error()};
    struct statfs system{};
    const bool is_in_memory =
        ::fstatfs(folder->get(), &system) == 0 && system.f_type == TMPFS_MAGIC;
    drivers::Record record;
    if (values.secrets && is_in_memory) add_kept_pairs(record, "secret", *values.secrets);
    add_kept_pairs(record, "text", values.env_texts);
    const std::string plain = record.encode();
    const bool is_empty = !record.has("secret") && !record.has("text");
    Result<void> saved;
    if (plain.size() > kept_bytes_max) {
        saved = fail(Errc::invalid_argument, "they are larger than 256 KiB");
    } else if (!is_empty) {
        saved = write_place(kept_place(*this),
                            secrets::encrypt_bytes(kept_key(*this), plain, kept_context(*this)),
                            {.user = ::geteuid(), .group = ::getegid()});
    }
    if (is_empty || !saved) (void)::unlinkat(folder->get(), kept_file_name, 0);
    return saved;
}

}  // namespace drover::agent
