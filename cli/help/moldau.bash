# Completion of moldau for bash. To load it: source <(moldau completion bash)

_moldau() {
    local line=${COMP_LINE:0:COMP_POINT} words kind candidate
    # COMP_WORDS is also split at : and =, as in localhost:9092. Without -r, "a\ b" is one word.
    # shellcheck disable=SC2162
    read -a words <<<"${line//[\"\']/}_"
    words[-1]=${words[-1]%_}
    words=("${words[@]/#\~\//$HOME/}")
    # bash replaces only what follows the last : or = of the word.
    local typed=${2//\\/}
    local kept=${words[-1]%"$typed"}

    COMPREPLY=()
    {
        read -r kind
        while IFS=$'\t' read -r candidate _; do
            candidate=${candidate#"$kept"}
            printf -v candidate %q "$candidate"
            COMPREPLY+=("$candidate")
        done
    } < <("${words[0]}" __complete "${words[@]:1}" 2>/dev/null)

    case $kind in
        files) compopt -o default ;;
        directories) compopt -o dirnames ;;
    esac
    if [[ ${COMPREPLY[0]-} == *= ]]; then compopt -o nospace; fi
}

complete -F _moldau moldau
