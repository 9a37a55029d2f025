// `lockstepctl keygen`: a node's pair of keys, and the public key of a file.
#include <fmt/format.h>

#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/words.hpp"
#include "node/crypto/ed25519.hpp"
#include "node/crypto/key_files.hpp"

namespace lockstep::ctl {
namespace {

struct KeygenWords {
  std::optional<std::uint32_t> node;
  std::optional<std::string> folder, file;
};

std::string json_of(const node::NodeKey& key) {
  return fmt::format("\"node\":{},\"key\":\"{}\"", key.node.value(), node::hex_of(key.key));
}

// A pair of keys for that node, in two files that were not there.
int keygen(const Common& common, std::uint32_t number, const std::string& folder) {
  const node::NodeSecret secret{NodeId(number), node::ed25519_random_secret()};
  const node::NodeKey key{secret.node, node::ed25519_public(secret.secret)};
  try {
    const node::KeyPaths paths = node::write_pair(folder, secret);
    if (common.json) {
      fmt::print("{{{},\"secret_file\":{},\"public_file\":{}}}\n", json_of(key),
                 json_text(paths.secret), json_text(paths.key));
      return exit_ok;
    }
    fmt::print("{}", node::text_of(key));
    fmt::print(stderr, "{} is for every node, {} for node {} alone\n", paths.key, paths.secret,
               number);
  } catch (const node::KeysThere& there) {
    throw Stop(exit_no, there.what());
  } catch (const node::KeysNotWritten& refused) {
    throw Stop(exit_cannot_write, refused.what());
  }
  return exit_ok;
}

// The public key of a key file, secret or public.
int keygen_show(const Common& common, const std::string& file) {
  node::Errors errors;
  const auto key = node::read_either(file, errors);
  if (!key) throw Stop(exit_no_input, errors.text());
  common.json ? fmt::print("{{{}}}\n", json_of(*key)) : fmt::print("{}", node::text_of(*key));
  return exit_ok;
}

}  // namespace

Word keygen_word(const Common& common) {
  Word word("keygen", "Generate the key pair with which a node signs its votes");
  auto& words = word.keep<KeygenWords>();
  word.flag("--node N", command_line::within(words.node, 1, 1000),
            "ID of the node to generate keys for");
  word.flag("--out FOLDER", words.folder,
            "Directory for node-N.pub and node-N.secret, which must not exist yet");
  word.flag("--show FILE", words.file,
            "Print the public key of a key file instead of generating keys");
  word.runs([&] {
    if (words.file ? words.node || words.folder : !words.node || !words.folder)
      throw Stop(exit_usage, "keygen --node N --out FOLDER, or keygen --show FILE");
    return words.file ? keygen_show(common, *words.file)
                      : keygen(common, *words.node, *words.folder);
  });
  return word;
}

}  // namespace lockstep::ctl
